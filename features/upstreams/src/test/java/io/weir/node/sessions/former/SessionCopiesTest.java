package io.weir.node.sessions.former;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.node.testkit.LocalCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionCopiesTest {
    private static final SessionKey KEY = new SessionKey("u", "k");

    private final LocalCalls a = new LocalCalls("a");
    private final LocalCalls b = a.join("b");
    private final LocalCalls c = a.join("c");

    @TempDir
    private Path folder;

    @Test
    void findsTheOnlyCopy() {
        SessionCopies owner = empty(a);
        empty(b);
        assertThat(find(owner)).isEmpty();

        cached(c, "x:1", 0);
        assertThat(find(owner)).contains("x:1");
    }

    /** A search to which the last node has not replied in time has found no copy, and has asked the arbiter. */
    @Test
    void aCopyThatAMajorityLacksYieldsToTheChoiceOfTheArbiter() {
        SessionCopies owner = empty(a);
        empty(b);
        restored(c, "x:1", 1);
        assertThat(owner.find(KEY, _ -> CompletableFuture.completedFuture("chosen:1")))
                .isCompletedWithValue(Optional.of("chosen:1"));
        assertThat(owner.find(KEY, _ -> CompletableFuture.failedFuture(new TimeoutException())))
                .isCompletedWithValue(Optional.of("x:1"));

        restored(b, "older:1", 2);
        assertThat(owner.find(KEY, _ -> CompletableFuture.completedFuture("older:1")))
                .isCompletedWithValue(Optional.of("x:1"));
    }

    @Test
    void prefersTheCopyThatWasUsedLast() {
        SessionCopies owner = cached(a, "old:1", 20);
        restored(b, "new:1", 10);
        c.reachable(false);
        assertThat(find(owner)).contains("new:1");

        cached(b, "older:1", 30);
        assertThat(find(owner)).contains("old:1");
    }

    /** The edge node then proposes its endpoint to them. Otherwise the next owner would choose another one. */
    @Test
    void aCopyThatOnlyAnEdgeNodeHasIsNotTakenForOneOfTheCoreNodes() {
        empty(a);
        empty(b);
        empty(c);
        SessionCopies edge = restored(a.join("edge"), "x:1", 10);
        assertThat(edge.local(KEY)).extracting(SessionCopies.Copy::endpoint).isEqualTo("x:1");
        assertThat(find(edge)).isEmpty();
    }

    @Test
    void onlyAMajorityCanSayThatThereIsNoCopy() {
        SessionCopies owner = empty(a);
        cached(b, "x:1", 0);
        empty(c);
        b.reachable(false);
        c.reachable(false);
        assertThat(owner.find(KEY, CompletableFuture::completedFuture)).isCompletedExceptionally();

        c.reachable(true);
        assertThat(find(owner)).isEmpty();
    }

    @Test
    void aSessionOutlastsCrashesOfAllCoreNodesOneAfterTheOther() {
        c.remove();
        SessionCopies second = empty(b);
        supply(cached(a, "x:1", 0));
        SessionCopies restarted = empty(a.join("a"));
        supply(second);
        b.remove();

        assertThat(find(restarted)).contains("x:1");
    }

    @Test
    void aCopyIsSentOnceAndReplacesOnlyAGuess() {
        SessionCopies sender = cached(a, "x:1", 0);
        SessionCopies moved = cached(b, "moved:1", 10);
        SessionCache guessing = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
        guessing.guess(KEY, "guess:1", TimeUnit.HOURS.toNanos(1), System.nanoTime());
        copies(c, guessing, SessionFile.open(folder.resolve("none")));
        empty(a.join("edge"));

        supply(sender);
        supply(sender);

        assertThat(a.takeCalls()).containsExactlyInAnyOrder("sessions-supply b", "sessions-supply c");
        assertThat(moved.local(KEY)).extracting(SessionCopies.Copy::endpoint).isEqualTo("moved:1");
        assertThat(guessing.use(KEY, System.nanoTime())).isEqualTo("x:1");
        assertThat(guessing.useIfValidated(KEY, System.nanoTime()))
                .as("the owner is asked first")
                .isNull();
    }

    @Test
    void aNodeThatWasNotReadyForTheCopiesGetsThemLater() {
        SessionCopies sender = cached(a, "x:1", 0);
        AtomicBoolean failed = new AtomicBoolean();
        sender.supplyNewCores(Runnable::run, () -> failed.set(true));
        assertThat(failed).isTrue();

        SessionCopies late = empty(b);
        supply(sender);
        assertThat(late.local(KEY)).isNotNull();
    }

    @Test
    void nothingIsSentWithoutSessions() {
        supply(empty(a));
        assertThat(a.takeCalls()).isEmpty();
    }

    @Test
    void aGuessIsNoCopyAndHoldsOnlyWhileTheNodeIsIsolated() {
        SessionCache cache = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
        SessionCopies isolated = copies(a, cache, SessionFile.open(folder.resolve("none")));
        restored(b, "real:1", 10);
        empty(c);
        long now = System.nanoTime();
        cache.setIsolated(true);
        cache.guess(KEY, "guess:1", TimeUnit.HOURS.toNanos(1), now);

        assertThat(cache.useIfValidated(KEY, now + 1)).isEqualTo("guess:1");
        assertThat(cache.usedSinceLastCall(now + 1)).isEmpty();
        assertThat(cache.ofPartition(KEY.partition(), now + 1)).isEmpty();
        assertThat(find(isolated)).contains("real:1");
        cache.setIsolated(false);
        assertThat(cache.useIfValidated(KEY, now + 2)).isNull();
    }

    private static void supply(SessionCopies copies) {
        copies.supplyNewCores(Runnable::run, () -> {});
    }

    private static Optional<String> find(SessionCopies copies) {
        return copies.find(KEY, CompletableFuture::completedFuture)
                .toCompletableFuture()
                .join();
    }

    private static SessionCopies copies(LocalCalls node, SessionCache cache, SessionFile file) {
        // Local calls end at once, so no lookup is held back.
        return new SessionCopies(
                node, cache, file, null, new ReplyDeadlines(node.clock(), () -> Duration.ZERO), (_, _) -> () -> {});
    }

    private SessionCopies empty(LocalCalls node) {
        return copies(
                node, new SessionCache(KeyCapacity.ofHeap(3), () -> {}), SessionFile.open(folder.resolve("none")));
    }

    private SessionCopies cached(LocalCalls node, String endpoint, int minutesAgo) {
        return copies(node, cacheWith(endpoint, minutesAgo), SessionFile.open(folder.resolve("none")));
    }

    private SessionCopies restored(LocalCalls node, String endpoint, int minutesAgo) {
        Path file = folder.resolve(node.self());
        SessionFile.open(file).save(cacheWith(endpoint, minutesAgo), System.nanoTime(), System.currentTimeMillis());
        return copies(node, new SessionCache(KeyCapacity.ofHeap(3), () -> {}), SessionFile.open(file));
    }

    private static SessionCache cacheWith(String endpoint, int minutesAgo) {
        SessionCache cache = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
        cache.put(KEY, endpoint, TimeUnit.HOURS.toNanos(1), System.nanoTime() - TimeUnit.MINUTES.toNanos(minutesAgo));
        return cache;
    }
}
