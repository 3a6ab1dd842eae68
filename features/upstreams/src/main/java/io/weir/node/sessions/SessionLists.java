package io.weir.node.sessions;

import io.weir.node.sessions.SessionAdmin.Page;
import io.weir.node.sessions.SessionAdmin.Selection;
import io.weir.node.sessions.SessionAdmin.Session;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionTable;
import io.weir.node.sessions.decide.SessionView;
import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

    private final NodeCalls calls;
    private final Function<String, SessionCircle> circleOf;
    private final Executor blocking;

    SessionLists(ActorSystem<?> system, NodeCalls calls, Function<String, SessionCircle> circleOf) {
        this.calls = calls;
        this.circleOf = circleOf;
        blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        calls.serve(PAGE, this::own);
    }

    CompletionStage<Page> list(Selection selection) {
        SessionView view = circleOf.apply(selection.upstream()).view();
        return calls.nodes().stream()
                .filter(node -> node.reachable()
                        && view.keepers().contains(node.id())
                        && !view.keepers().contains(view.self()))
                .findFirst()
                .map(keeper -> calls.call(keeper.name(), PAGE, selection, TIMEOUT))
                .orElseGet(() -> own(selection));
    }

    private CompletionStage<Page> own(Selection selection) {
        return CompletableFuture.supplyAsync(() -> read(selection), blocking);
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
