package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.decide.SessionTable.SessionKey;
import io.weir.node.testkit.LocalCalls;
import io.weir.protocol.cluster.SessionMessage.Session;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionCopiesTest {
    private static final SessionKey KEY = new SessionKey("u", "k");

    private final LocalCalls one = new LocalCalls("one");
    private final LocalCalls two = one.join("two");

    @TempDir
    private Path folder;

    @Test
    void onlyAMajorityCanSayThatThereIsNoCopy() {
        SessionCopies asking = copiesOn(one);
        copiesOn(two).keep(session("a:1"));
        two.reachable(false);
        assertThat(asking.find(KEY)).isCompletedExceptionally();

        copiesOn(one.join("three"));
        assertThat(asking.find(KEY).toCompletableFuture().join()).isEmpty();
        two.reachable(true);
        assertThat(asking.find(KEY).toCompletableFuture().join()).contains("a:1");
    }

    /** The edge node then proposes its endpoint to them. Otherwise the next owner would choose another one. */
    @Test
    void aCopyThatOnlyAnEdgeNodeHasIsNotTakenForOneOfTheCoreNodes() {
        copiesOn(one);
        copiesOn(two);
        SessionCopies edge = copiesOn(one.join("edge"));
        edge.keep(session("a:1"));
        assertThat(edge.find(KEY).toCompletableFuture().join()).isEmpty();
    }

    @Test
    void aNodeThatDoesNotKnowTheCallCountsAsHavingNoCopy() {
        assertThat(copiesOn(one).find(KEY).toCompletableFuture().join()).isEmpty();
    }

    @Test
    void aSessionOutlastsCrashesOfAllCoreNodesOneAfterTheOther() {
        SessionCopies first = copiesOn(one);
        first.keep(session("a:1"));
        SessionCopies second = copiesOn(two);
        first.supplyNewCores(Runnable::run, () -> {});

        SessionCopies restarted = copiesOn(one.join("one"));
        second.supplyNewCores(Runnable::run, () -> {});
        two.remove();

        assertThat(restarted.find(KEY).toCompletableFuture().join()).contains("a:1");
    }

    @Test
    void aCopyIsSentOnceAndReplacesOnlyAGuess() {
        SessionCopies sender = copiesOn(one);
        sender.keep(session("a:1"));
        SessionCopies moved = copiesOn(two);
        moved.keep(session("moved:1"));
        SessionCache guessing = new SessionCache(10, () -> {});
        guessing.guess(KEY, "guess:1", Long.MAX_VALUE, System.nanoTime());
        new SessionCopies(one.join("three"), guessing, SessionFile.open(folder.resolve("three")));
        copiesOn(one.join("edge"));

        sender.supplyNewCores(Runnable::run, () -> {});
        sender.supplyNewCores(Runnable::run, () -> {});

        assertThat(one.takeCalls()).containsExactlyInAnyOrder("sessions-supply two", "sessions-supply three");
        assertThat(moved.local(KEY)).extracting(SessionCopies.Copy::endpoint).isEqualTo("moved:1");
        assertThat(guessing.use(KEY, System.nanoTime())).isEqualTo("a:1");
        assertThat(guessing.useIfValidated(KEY, System.nanoTime()))
                .as("the owner is asked first")
                .isNull();
    }

    @Test
    void aNodeThatWasNotReadyForTheCopiesGetsThemLater() {
        SessionCopies sender = copiesOn(one);
        sender.keep(session("a:1"));
        AtomicBoolean failed = new AtomicBoolean();
        sender.supplyNewCores(Runnable::run, () -> failed.set(true));
        assertThat(failed).isTrue();

        SessionCopies late = copiesOn(two);
        sender.supplyNewCores(Runnable::run, () -> {});
        assertThat(late.local(KEY)).isNotNull();
    }

    @Test
    void nothingIsSentWithoutSessions() {
        copiesOn(one).supplyNewCores(Runnable::run, () -> {});
        assertThat(one.takeCalls()).isEmpty();
    }

    private SessionCopies copiesOn(LocalCalls node) {
        return new SessionCopies(node, new SessionCache(10, () -> {}), SessionFile.open(folder.resolve(node.self())));
    }

    private static Session session(String endpoint) {
        return new Session(KEY.upstream(), KEY.key(), endpoint, 3_600_000);
    }
}
