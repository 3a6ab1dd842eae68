package io.weir.node.errors;

import io.weir.node.cluster.NodeCalls;
import io.weir.node.errors.ErrorStore.Changes;
import io.weir.node.errors.ErrorStore.Cursor;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Worker;
import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.ErrorsReport.Detail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Keeps all error groups on this node. It fetches the changes of the other nodes periodically and before each report. Thread-safe, never blocks. */
public final class ClusterErrors implements AutoCloseable {
    public enum Action {
        RESOLVE,
        MUTE,
        REOPEN,
        COMMENT
    }

    /** Selects groups. An empty set or text selects all.
     *
     * @param statuses {@code 4xx}, {@code 5xx} or {@code reset} */
    public record Query(
            Set<String> states,
            Set<String> statuses,
            String route,
            String upstream,
            String consumer,
            Instant from,
            Instant to,
            int limit) {}

    /** @param collect first take the latest counts of the event loops */
    record Fetch(Cursor cursor, boolean collect) {}

    private static final NodeCalls.Topic<Fetch, Changes> CHANGES =
            new NodeCalls.Topic<>("errors-changes", Fetch.class, Changes.class);

    /** Makes a node fetch and store the changes of the named one. */
    private static final NodeCalls.Topic<String, Boolean> STORE =
            new NodeCalls.Topic<>("errors-store", String.class, Boolean.class);

    private static final Duration COLLECT = Duration.ofSeconds(1);
    private static final Duration COPY = Duration.ofSeconds(4);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Enough for all groups. It ends a fetch from a node whose groups change faster than they are fetched. */
    private static final int MAX_PAGES = 30;

    private final Worker worker = new Worker("weir-errors");
    private final Queue<ErrorCollector.Cell> changed = new ConcurrentLinkedQueue<>();
    private final Map<String, Cursor> cursors = new ConcurrentHashMap<>();
    private final ErrorStore store;
    private final NodeCalls calls;
    private final InstantSource clock;
    private final LongSupplier revision;
    private CompletableFuture<?> copying = CompletableFuture.completedFuture(true);

    /** Replies to other nodes at once; periodic work begins with {@link #start}. */
    public ClusterErrors(Path folder, NodeCalls calls, InstantSource clock, LongSupplier revision) throws IOException {
        this.calls = calls;
        this.clock = clock;
        this.revision = revision;
        PrivateFiles.open(folder);
        store = new ErrorStore(folder, calls.self());
        worker.executor().execute(store::load);
        calls.serve(CHANGES, fetch -> worker.call(() -> (fetch.collect() ? collect() : store).since(fetch.cursor())));
        calls.serve(STORE, node -> fetch(node, 0).thenCompose(done -> save()));
    }

    public void start() {
        worker.every("errors-count", COLLECT, this::collect);
        worker.every("errors-copy", COPY, () -> {
            if (copying.isDone()) {
                copying = fetchAll().thenCompose(missing -> save()).toCompletableFuture();
            }
        });
    }

    /** Takes the requests of one event loop. */
    public Consumer<ExchangeRecord> forLoop() {
        return new ErrorCollector(calls.self(), clock, revision, changed);
    }

    private ErrorStore collect() {
        for (int left = changed.size(); left > 0; left--) {
            store.add(changed.remove().take());
        }
        store.trim(clock.millis());
        return store;
    }

    private CompletionStage<Boolean> save() {
        return worker.call(() -> {
            collect().save();
            return true;
        });
    }

    private CompletionStage<Boolean> fetch(String node, int page) {
        if (node.equals(calls.self()) || page == MAX_PAGES) {
            return CompletableFuture.completedFuture(true);
        }
        return calls.call(node, CHANGES, new Fetch(cursors.getOrDefault(node, Cursor.START), page == 0), TIMEOUT)
                .thenCompose(changes -> worker.call(() -> {
                    changes.groups().forEach(store::merge);
                    cursors.put(node, changes.next());
                    return changes.more();
                }))
                .thenCompose(more -> more ? fetch(node, page + 1) : CompletableFuture.completedFuture(true));
    }

    private CompletionStage<List<String>> fetchAll() {
        cursors.keySet().retainAll(calls.members());
        return calls.gather(node -> fetch(node, 0)).thenApply(NodeCalls.Replies::missing);
    }

    /** Stores this node's groups on all nodes, and returns those that are missing. Never fails. */
    public CompletionStage<List<String>> handOver() {
        return calls.callAll(STORE, calls.self(), TIMEOUT.multipliedBy(2)).thenApply(NodeCalls.Replies::missing);
    }

    /** Includes every request that had ended before the call, on all nodes that are not missing. */
    public CompletionStage<ErrorsReport> list(Query query) {
        return fetchAll()
                .thenCompose(calls::withCutOff)
                .thenCompose(missing -> worker.call(() -> {
                    long now = clock.millis();
                    List<ErrorGroup> found = collect()
                            .groups()
                            .filter(group -> group.matches(query, now))
                            .sorted(Comparator.comparing(
                                            (ErrorGroup group) -> group.key().byClient())
                                    .thenComparingLong(group -> -group.last().time()))
                            .toList();
                    return new ErrorsReport(
                            found.stream()
                                    .limit(query.limit())
                                    .map(group -> group.report(
                                            now,
                                            group.countBetween(
                                                    query.from().toEpochMilli(),
                                                    query.to().toEpochMilli(),
                                                    now)))
                                    .toList(),
                            found.size(),
                            missing,
                            List.of());
                }));
    }

    public CompletionStage<Optional<Detail>> find(String id) {
        return fetchAll().thenCompose(calls::withCutOff).thenCompose(missing -> detail(id, missing));
    }

    private CompletionStage<Optional<Detail>> detail(String id, List<String> missing) {
        return worker.call(() -> collect().find(id).map(group -> group.detail(clock.millis(), missing)));
    }

    /** Completes when all nodes that are not missing have stored the change. Empty for an unknown group.
     *
     * @param length of a mute; zero for no end */
    public CompletionStage<Optional<Detail>> change(String id, Action action, String by, String text, Duration length) {
        return fetchAll()
                .thenRunAsync(
                        () -> collect()
                                .find(id)
                                .ifPresent(group -> store.merge(group.noted(clock.millis(), by, action, text, length))),
                        worker.executor())
                .thenCompose(done -> handOver())
                .thenCompose(missing -> detail(id, missing));
    }

    /** The requests that a rate limit or quota has denied, from this node's copy.
     *
     * @param policy with all its plans; {@code POLICY/PLAN} for one; empty for all */
    public CompletionStage<Long> limited(String policy, Duration window) {
        long now = clock.millis();
        return worker.call(() -> collect()
                .groups()
                .filter(group -> Set.of("rate-limited", "quota-exceeded")
                        .contains(group.key().type()))
                .filter(group -> policy.isEmpty()
                        || policy.equals(group.key().cause())
                        || group.key().cause().startsWith(policy + "/"))
                .mapToLong(group -> group.count(ErrorGroup.Tally::minutes, now - window.toMillis(), now))
                .sum());
    }

    /** Saves the last counts. Call after the event loops have stopped. */
    @Override
    public void close() {
        save();
        worker.stop();
    }
}
