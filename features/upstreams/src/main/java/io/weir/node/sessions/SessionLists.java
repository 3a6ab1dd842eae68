package io.weir.node.sessions;

import io.weir.node.sessions.SessionAdmin.Page;
import io.weir.node.sessions.SessionAdmin.Selection;
import io.weir.node.sessions.SessionAdmin.Session;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionId;
import io.weir.node.sessions.decide.SessionTable;
import io.weir.node.sessions.decide.SessionView;
import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Lists the sessions of an upstream from the table of a keeper, which has them all. Thread-safe, never blocks. */
final class SessionLists {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final NodeCalls.Topic<Selection, Page> PAGE =
            new NodeCalls.Topic<>("sessions-page", Selection.class, Page.class);

    private static final NodeCalls.Topic<SessionId, Page> ONE =
            new NodeCalls.Topic<>("sessions-one", SessionId.class, Page.class);

    private final NodeCalls calls;
    private final Function<String, SessionCircle> circleOf;

    SessionLists(ActorSystem<?> system, NodeCalls calls, Function<String, SessionCircle> circleOf) {
        this.calls = calls;
        this.circleOf = circleOf;
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        calls.serve(PAGE, selection -> CompletableFuture.supplyAsync(() -> read(selection), blocking));
        calls.serve(ONE, session -> CompletableFuture.completedFuture(read(session)));
    }

    CompletionStage<Page> list(Selection selection) {
        return calls.call(keeper(selection.upstream()), PAGE, selection, TIMEOUT);
    }

    CompletionStage<Optional<Session>> find(String upstream, long id) {
        return calls.call(keeper(upstream), ONE, new SessionId(upstream, id), TIMEOUT)
                .thenApply(page -> page.sessions().stream().findFirst());
    }

    /** This node if it is one, or reaches none. */
    private String keeper(String upstream) {
        SessionView view = circleOf.apply(upstream).view();
        return calls.nodes().stream()
                .filter(node -> node.reachable()
                        && view.keepers().contains(node.id())
                        && !view.keepers().contains(view.self()))
                .map(NodeCalls.Node::name)
                .findFirst()
                .orElseGet(calls::self);
    }

    private Page read(SessionId session) {
        Assignment entry =
                circleOf.apply(session.upstream()).tables.live(session.upstream(), session.id(), System.nanoTime());
        return new Page(
                Map.of(),
                entry == null || Assignment.hasEnded(entry.endpoint())
                        ? List.of()
                        : List.of(new Session(entry.id(), entry.text(), entry.endpoint())));
    }

    private Page read(Selection selection) {
        SessionTable table = circleOf.apply(selection.upstream()).tables.find(selection.upstream());
        if (table == null) {
            return new Page(Map.of(), List.of());
        }
        long now = System.nanoTime();
        Map<String, Long> counts = table.countByEndpoint(now);
        counts.keySet().removeIf(Assignment::hasEnded);
        List<Session> sessions = table.segmentsFrom(selection.from(), now)
                .flatMap(segment -> segment.stream()
                        .filter(entry -> Long.compareUnsigned(entry.id(), selection.from()) >= 0)
                        .filter(entry -> !Assignment.hasEnded(entry.endpoint()))
                        .filter(entry -> selection.endpoint().isEmpty()
                                || selection.endpoint().equals(entry.endpoint()))
                        .sorted((one, other) -> Long.compareUnsigned(one.id(), other.id())))
                .limit(selection.max())
                .map(entry -> new Session(entry.id(), entry.text(), entry.endpoint()))
                .toList();
        return new Page(counts, sessions);
    }
}
