package io.weir.node.errors;

import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.CursorPull;
import io.weir.node.errors.ErrorStore.Changes;
import io.weir.node.errors.ErrorStore.Cursor;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.FileCheck;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.RecordTexts;
import io.weir.node.support.Worker;
import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.ErrorsReport.Detail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Keeps all error groups on each core node, which fetches the changes of the others when they have some and before each report. The notes of operators, which set the state of a group, are in the log. Thread-safe, never blocks. */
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

    record Change(String id, long millis, Action action, String by, String text, Duration length) {}

    record Found(Optional<Detail> detail) {}

    private static final NodeCalls.Topic<Query, ErrorsReport> LIST =
            new NodeCalls.Topic<>("errors-list", Query.class, ErrorsReport.class);
    private static final NodeCalls.Topic<String, Found> FIND =
            new NodeCalls.Topic<>("errors-find", String.class, Found.class);
    private static final NodeCalls.Topic<Change, Found> CHANGE =
            new NodeCalls.Topic<>("errors-change", Change.class, Found.class);

    private static final Duration COLLECT = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final CursorPull.Settings<Cursor> COPY = new CursorPull.Settings<>(
            "errors", "errors-store", Cursor.START, Duration.ofSeconds(3), Duration.ofSeconds(3), true);

    private final Worker worker = new Worker("weir-errors");
    private final Queue<ErrorCollector.Cell> changed = new ConcurrentLinkedQueue<>();
    private final OnDemandTask counting;
    private final CursorPull<Cursor> copies;
    private final Function<Query, CompletionStage<ErrorsReport>> listing;
    private final Function<String, CompletionStage<Found>> finding;
    private final Function<Change, CompletionStage<Found>> changing;
    private final ErrorStore store;
    private final NodeCalls calls;
    private final ConditionalEntries notes;
    private final InstantSource clock;
    private final LongSupplier revision;

    /** Replies to other nodes at once; periodic work begins with {@link #start}. */
    public ClusterErrors(
            Path folder, NodeCalls calls, ConditionalEntries notes, InstantSource clock, LongSupplier revision)
            throws IOException {
        this.notes = notes;
        this.calls = calls;
        counting = new OnDemandTask("errors-count", COLLECT, worker.scheduler(calls.timers()), this::count);
        this.clock = clock;
        this.revision = revision;
        PrivateFiles.open(folder);
        store = new ErrorStore(folder, calls.self(), calls::isCore);
        worker.call(() -> {
            store.load(clock.millis());
            return true;
        });
        calls.serve(CHANGES, fetch -> worker.call(() -> (fetch.collect() ? collect() : store).since(fetch.cursor())));
        copies = new CursorPull<>(COPY, calls, worker.scheduler(calls.timers()), new Copy());
        listing = calls.onCore(LIST, this::listHere);
        finding = calls.onCore(
                FIND,
                id -> copies.pullAll(false).thenCompose(calls::withCutOff).thenCompose(missing -> detail(id, missing)));
        changing = calls.onCore(CHANGE, this::changeHere);
    }

    public void start() {
        copies.start();
    }

    /** Takes the requests of one event loop. */
    public Consumer<ExchangeRecord> forLoop() {
        return new ErrorCollector(calls.self(), clock, revision, cell -> {
            changed.add(cell);
            counting.wake();
        });
    }

    /** Keeps running while there are errors, so that the loops need not start it. */
    private boolean count() {
        boolean any = !changed.isEmpty();
        collect();
        return any;
    }

    private ErrorStore collect() {
        store.follow(notes.local());
        for (int left = changed.size(); left > 0; left--) {
            store.add(changed.remove().take());
            copies.changed();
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

    private final class Copy implements CursorPull.Store<Cursor> {
        @Override
        public CompletionStage<CursorPull.Page<Cursor>> pull(String node, Cursor cursor, int page) {
            return calls.call(node, CHANGES, new Fetch(cursor, page == 0), TIMEOUT)
                    .thenCompose(changes -> worker.call(() -> {
                        store.follow(notes.local());
                        changes.groups().forEach(store::merge);
                        if (!changes.more() && calls.cores().contains(node)) {
                            store.caughtUp();
                        }
                        return new CursorPull.Page<>(changes.next(), changes.more());
                    }));
        }

        @Override
        public CompletionStage<?> save() {
            return ClusterErrors.this.save();
        }
    }

    /** Stores this node's groups on all core nodes, and returns those that are missing. Never fails. */
    public CompletionStage<List<String>> handOver() {
        return copies.handOver();
    }

    /** Reads the files of a stopped node. Blocks. */
    public static void verify(Path folder, FileCheck check) throws IOException {
        ErrorStore.verify(folder, check);
    }

    /** Reads this node's files, and writes damaged ones again. */
    public CompletionStage<?> verify(FileCheck check) {
        return worker.call(() -> {
            store.verify(check);
            return true;
        });
    }

    /** See {@link CursorPull#catchUp}. */
    public CompletionStage<?> catchUp() {
        return copies.catchUp();
    }

    /** Includes every request that had ended before the call, on all nodes that are not missing. */
    public CompletionStage<ErrorsReport> list(Query query) {
        return listing.apply(query);
    }

    private CompletionStage<ErrorsReport> listHere(Query query) {
        return copies.pullAll(false)
                .thenCompose(calls::withCutOff)
                .thenCompose(missing -> worker.call(() -> {
                    long now = clock.millis();
                    List<ErrorGroup> found = collect()
                            .groups()
                            .filter(group -> group.matches(query, now))
                            .sorted(Comparator.comparing(
                                            (ErrorGroup group) -> group.key().byClient())
                                    .thenComparingLong(group -> -group.lastOf(query.consumer())))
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
                            List.of(),
                            store.warnings(now));
                }));
    }

    public CompletionStage<Optional<Detail>> find(String id) {
        return finding.apply(id).thenApply(Found::detail);
    }

    private CompletionStage<Found> detail(String id, List<String> missing) {
        return worker.call(() -> new Found(collect().find(id).map(group -> group.detail(clock.millis(), missing))));
    }

    /** Completes when the log has the change, and all core nodes that are not missing have the group. Fails without a majority. Empty for an unknown group.
     *
     * @param length of a mute; zero for no end */
    public CompletionStage<Optional<Detail>> change(String id, Action action, String by, String text, Duration length) {
        Change change = new Change(id, clock.millis(), action, by, text, length);
        // An edge node cannot tell why a core node has failed, so it tries the log itself first.
        return notes.catchUp().thenCompose(_ -> changing.apply(change)).thenApply(Found::detail);
    }

    private CompletionStage<Found> changeHere(Change change) {
        return copies.pullAll(false)
                .thenCompose(_ -> write(change))
                .thenCompose(_ -> handOver())
                .thenCompose(missing -> detail(change.id(), missing));
    }

    /** Starts again if another change of the same entries comes first. */
    private CompletionStage<Void> write(Change change) {
        return notes.catchUp()
                .thenComposeAsync(_ -> tryWrite(change), worker.executor())
                .thenCompose(written -> written ? CompletableFuture.completedFuture(null) : write(change));
    }

    /** Also removes expired notes, so the entries need no timer. */
    private CompletionStage<Boolean> tryWrite(Change change) {
        Map<String, String> before = notes.local();
        Optional<ErrorGroup> noted = collect()
                .find(change.id())
                .map(group ->
                        group.noted(change.millis(), change.by(), change.action(), change.text(), change.length()));
        if (noted.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        Map<String, String> changes = new HashMap<>(Map.of(change.id(), notesOf(noted.get())));
        store.expiredNotes(clock.millis()).forEach(id -> changes.put(id, ""));
        return notes.replace(before, changes)
                .thenApplyAsync(
                        written -> {
                            if (written) { // the copy of the log may get it later than the reply
                                store.merge(noted.get());
                            }
                            return written;
                        },
                        worker.executor());
    }

    private static String notesOf(ErrorGroup group) {
        return RecordTexts.encode(new ErrorGroup.Notes(group.notes()));
    }

    /** The notes in the copies of all nodes, as entries of the log. Fails if a core node does not reply. */
    public CompletionStage<Map<String, String>> copiedNotes() {
        return copies.pullAll(false).thenCompose(missing -> {
            if (missing.stream().anyMatch(calls.cores()::contains)) {
                throw new IllegalStateException("no error groups from " + String.join(", ", missing));
            }
            return worker.call(() -> store.groups()
                    .filter(group -> !group.notes().isEmpty())
                    .collect(Collectors.toMap(group -> group.key().id(), ClusterErrors::notesOf)));
        });
    }

    /** @param consumers those that were denied, the most affected first */
    public record Denials(long count, List<String> consumers) {}

    /** The requests that a rate limit or quota has denied, from this node's copy.
     *
     * @param policy with all its plans; {@code POLICY/PLAN} for one; empty for all */
    public CompletionStage<Denials> limited(String policy, Duration window) {
        long now = clock.millis();
        long from = now - window.toMillis();
        return worker.call(() -> {
            List<ErrorGroup> groups = collect()
                    .groups()
                    .filter(group -> Set.of("rate-limited", "quota-exceeded")
                            .contains(group.key().type()))
                    .filter(group -> policy.isEmpty()
                            || policy.equals(group.key().cause())
                            || group.key().cause().startsWith(policy + "/"))
                    .toList();
            return new Denials(
                    groups.stream()
                            .mapToLong(group -> group.count(ErrorGroup.Tally::minutes, from, now))
                            .sum(),
                    ErrorGroup.consumersSince(groups, from));
        });
    }

    /** Saves the last counts. Call after the event loops have stopped. */
    @Override
    public void close() {
        save();
        worker.stop();
    }
}
