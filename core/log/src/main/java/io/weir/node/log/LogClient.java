package io.weir.node.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Any node's access to the log. It proposes commands, and keeps a copy of the followed sets by applying their changes in order. It sends
 * nothing while nobody waits. Thread-safe, never blocks; listeners and futures run on its loop.
 */
public final class LogClient {
    private static final Logger LOG = LoggerFactory.getLogger(LogClient.class);
    private static final long TICK_MILLIS = 100;
    private static final long REPEAT_MILLIS = 400;
    /** A change that another node knows of is usually on its way. */
    private static final long PUSH_MILLIS = 150;

    /** The most by which slow replies delay a repetition, and for how long after the last one. */
    private static final long MAX_LAG_MILLIS = 1_600;

    private static final long LAG_LASTS_MILLIS = 5_000;

    private static final long MAX_SYNC_PAUSE_MILLIS = 8_000;
    private static final long GAP_MILLIS = 30_000;

    /** After a reply has been missing, replies take the way of their requests for this long. The leader may have no link to this node. */
    private static final long RELAY_MILLIS = 30_000;

    private static final int BATCH_BYTES = 2 << 20;
    private static final int BYTES_A_MILLI = 2_000;

    private final Host host;
    private final Loop loop;
    private final Network network;
    private final long session;
    private final Entries copy = new Entries();
    private final TableDisk disk;
    private final TableCopy tables;
    private final Map<String, List<Listener>> listeners = new HashMap<>();
    private final Deque<Proposal> queued = new ArrayDeque<>();
    private final Map<Long, Question> questions = new LinkedHashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final AtomicLong tableVersion = new AtomicLong();
    private volatile Position position = Position.NONE;

    private volatile boolean behind;
    private volatile String repairing = "";
    private @Nullable Batch batch;
    private long sequence;
    private long lastId;
    private long nextSyncMillis = Long.MIN_VALUE;
    private long syncPauseMillis = PUSH_MILLIS;
    private long relayUntilMillis = Long.MIN_VALUE;
    private long lagMillis;
    private long lagUntilMillis = Long.MIN_VALUE;
    private Wanted wanted = Wanted.CHANGES;
    private CompletableFuture<Void> ownTables = CompletableFuture.completedFuture(null);
    private boolean syncsElsewhere;
    private boolean ticking;

    private enum Wanted {
        CHANGES,
        /** A base is damaged, or belongs to a former voter. The changes are applied until a whole update has come. */
        WHOLE_TOO,
        /** Nothing of the copy is to be trusted. */
        WHOLE_ONLY
    }

    /** Called on the loop; must not block. */
    public interface Host {
        /** The core node that takes this node's requests. */
        Optional<String> server();

        /** A core node to fetch changes from while that one may hang. */
        default Optional<String> otherServer() {
            return Optional.empty();
        }

        boolean isCore();

        /** To the farthest region; 0 without regions. */
        default long roundTripMillis() {
            return 0;
        }

        /** See {@link LogServer#tables}. */
        Optional<Tables> tables();

        /** The nodes that get their changes from this one. */
        Collection<String> followers();

        /** The copy is about to change. */
        default void before(Upcoming change) {}

        /** Runs the task when requests see the copy as it is. */
        default void whenVisible(Runnable task) {
            task.run();
        }

        /** The copy has a new position, and the listeners have run. */
        default void moved(Position position) {}
    }

    /** Receives all existing entries of a set, then each change. */
    public interface Listener {
        /** @param texts by id; an empty text means removed */
        void changed(Map<String, String> texts);
    }

    /** No majority has replied in time. A command may take effect all the same. */
    public static final class NoReplyException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NoReplyException() {
            super("no majority of the voters has replied in time", null, false, false);
        }
    }

    /**
     * The result of a command whose conditions held.
     *
     * @param index of an entry from which on it has taken effect
     * @param refused the numbers of the rows of its {@link Rows.Op#CLAIM}s that exceeded their ceiling
     * @param counts of all those rows at that index
     */
    public record Written(Position position, long index, Set<Integer> refused, List<Long> counts) {}

    /** Rows as they were at that index. */
    public record Selection(long index, List<Row> rows) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record Proposal(byte[] command, int claims, long endMillis, CompletableFuture<Optional<Written>> result) {}

    private record Batch(List<Proposal> proposals, Frame.Propose frame, long sinceMillis, long repeatMillis) {}

    private record Question(
            Runnable send, long sinceMillis, long repeatMillis, long endMillis, CompletableFuture<Frame> reply) {}

    private record Waiter(Position position, long sinceMillis, long endMillis, CompletableFuture<Void> reached) {}

    /** @param disk for the tables of an edge node; open */
    public LogClient(Host host, Loop loop, Network network, TableDisk disk, Random random) {
        this.host = host;
        this.loop = loop;
        this.network = network;
        tables = new TableCopy(disk, host, loop, network, () -> {
            repeat();
            sync();
        });
        this.disk = disk;
        disk.onDamage(() -> disk.worker().execute(this::replaceDamaged));
        session = random.nextLong();
        lastId = random.nextLong();
    }

    public Position position() {
        return position;
    }

    /** See {@link LogServer#serveStored}. */
    public boolean isProvisional() {
        return position.isProvisional();
    }

    /** A followed table with all changes up to {@link #position}. Do not keep it. */
    public Table table(String name) {
        return tables.tables().table(name);
    }

    /**
     * Any thread. The present rows of a followed table, whatever changes afterwards. They keep files and some heap, so close them soon.
     *
     * @throws UncheckedIOException if the table cannot be read
     */
    public TableDisk.Fixed fix(String name) {
        return tables.tables().fix(name);
    }

    /** Rises after each change of a followed table that is no {@link Table#ARCHIVE}. */
    public long tableVersion() {
        return tableVersion.get();
    }

    /** Whether this node knows of a change that its copy lacks. */
    public boolean isBehind() {
        return behind;
    }

    /** On the loop. Whether the copy is complete as of some position, even if it {@link #isBehind}. */
    public boolean hasCopy() {
        return position.history().exists() && wanted != Wanted.WHOLE_ONLY;
    }

    /** Completes when the listener has the existing entries. */
    public CompletableFuture<Void> subscribe(String set, Listener listener) {
        return onLoop(done -> {
            listeners.computeIfAbsent(set, _ -> new ArrayList<>()).add(listener);
            if (!copy.set(set).isEmpty()) {
                tell(listener, Map.copyOf(copy.set(set)));
            }
            done.complete(null);
        });
    }

    /** The entries of all followed sets, at one position. */
    public CompletableFuture<List<Change>> entries() {
        return onLoop(done -> done.complete(copy.all().toList()));
    }

    /**
     * Commands of one node take effect in their order, and at most once. Completes when a majority has the command on disk: with a
     * position that includes it, or empty if a condition did not hold.
     */
    public CompletableFuture<Optional<Position>> write(Command command, Duration timeout) {
        return claim(command, timeout).thenApply(result -> result.map(Written::position));
    }

    /** As {@link #write}, with the results of its claims. */
    public CompletableFuture<Optional<Written>> claim(Command command, Duration timeout) {
        int claims = command.claims();
        return onLoop(result -> {
            try {
                queued.add(new Proposal(Cbor.encode(command), claims, loop.millis() + timeout.toMillis(), result));
            } catch (UncheckedIOException _) {
                result.completeExceptionally(
                        new IllegalArgumentException("a text of the command is not valid Unicode"));
                return;
            }
            // Commands that are already waiting for this loop join the batch.
            loop.execute(this::sendBatch);
            wake();
        });
    }

    /** The leader's entries of a set, with all that was acknowledged before this call. */
    public CompletableFuture<Map<String, String>> read(String set, Duration timeout) {
        return ask(id -> request(new Frame.Read(id, set)), timeout).thenApply(reply -> ((Frame.Found) reply).texts());
    }

    /** As {@link #read}, for a row of the table for each key. */
    public CompletableFuture<Selection> get(String table, List<byte[]> keys, Duration timeout) {
        return select(table, keys, 0, 0, timeout);
    }

    /** As {@link #get}, but from the copy of this node's server if that has reached the index. */
    public CompletableFuture<Selection> getNearby(String table, List<byte[]> keys, long index, Duration timeout) {
        return select(table, keys, 0, Math.max(1, index), timeout);
    }

    /**
     * Reads from the {@link CountFeeds} of this node's server, however far that has come.
     *
     * @param shift a step of the counts is 2 to the power of this
     */
    public CompletableFuture<FeedPage> watch(String table, int shift, FeedCursor cursor, Duration timeout) {
        return ask(id -> request(new Frame.Watch(id, table, shift, cursor)), timeout)
                .thenApply(Frame.Watched.class::cast)
                .thenApply(reply ->
                        new FeedPage(reply.index(), reply.restarted(), Row.unpack(reply.rows()), reply.cursor()));
    }

    /** As {@link #read}, for {@link Table#scan}. */
    public CompletableFuture<Selection> scan(String table, byte[] from, int limit, Duration timeout) {
        return select(table, List.of(from), limit, 0, timeout);
    }

    private CompletableFuture<Selection> select(
            String table, List<byte[]> keys, int limit, long atLeast, Duration timeout) {
        byte[] packed =
                Row.pack(keys.stream().map(key -> new Row(key, Row.NONE)).toList());
        return ask(id -> request(new Frame.Select(id, table, packed, limit, atLeast)), timeout)
                .thenApply(Frame.Selected.class::cast)
                .thenApply(reply -> new Selection(reply.index(), Row.unpack(reply.rows())));
    }

    /** As {@link #read}, for the names of all tables, or else of the unfollowed sets. */
    public CompletableFuture<List<String>> names(boolean ofTables, Duration timeout) {
        return read(Change.UNFOLLOWED, timeout)
                .thenApply(names -> names.keySet().stream()
                        .filter(name -> LogState.TABLE.equals(names.get(name)) == ofTables)
                        .sorted()
                        .toList());
    }

    /** Completes when the listeners have all that was acknowledged before this call. */
    public CompletableFuture<Void> catchUp(Duration timeout) {
        return ask(id -> request(new Frame.Read(id, "")), timeout)
                .thenCompose(reply -> await(((Frame.Found) reply).position(), timeout));
    }

    /** Completes when the listeners of this node have all changes up to that position. */
    public CompletableFuture<Void> await(Position wanted, Duration timeout) {
        return onLoop(reached -> addWaiter(wanted, timeout.toMillis(), reached));
    }

    /**
     * The same for another node.
     *
     * @param onArrival false if the requests of that node must see the changes too; see {@link Host#whenVisible}
     */
    public CompletableFuture<?> await(String node, Position wanted, boolean onArrival, Duration timeout) {
        return ask(id -> network.send(node, new Frame.Await(network.self(), id, wanted, onArrival)), timeout);
    }

    public CompletableFuture<Removal> removeVoter(String name, Duration timeout) {
        return ask(id -> request(new Frame.Remove(id, name)), timeout)
                .thenApply(
                        reply -> Removal.valueOf(((Frame.Found) reply).texts().getOrDefault(LogServer.REMOVAL, "")));
    }

    /** The damage because of which an edge node fetches its tables again; empty if there is none. */
    public String repairing() {
        return repairing;
    }

    private void replaceDamaged() {
        String damage = disk.damage().orElse("");
        try {
            disk.setDamagedAside();
        } catch (IOException e) {
            LOG.error("a damaged table cannot be set aside: {}", e.getMessage());
        }
        loop.execute(() -> {
            repairing = damage.isEmpty() ? repairing : damage;
            want(Wanted.WHOLE_TOO);
        });
    }

    /** For a node that is no voter any more. Completes when it has tables of its own, and no longer reads those of its voter. */
    public CompletableFuture<Void> fetchTables() {
        return onLoop(fetched -> {
            ownTables = fetched;
            want(Wanted.WHOLE_TOO);
        });
    }

    /** Fetches everything again. Until then, this node {@link #isBehind}, and reads of its tables fail. */
    public void distrust() {
        behind = true;
        loop.execute(() -> {
            tables.distrust();
            tableVersion.incrementAndGet();
            want(Wanted.WHOLE_ONLY);
        });
    }

    private void want(Wanted more) {
        wanted = more.compareTo(wanted) > 0 ? more : wanted;
        noteBehind();
        wake();
    }

    private void noteBehind() {
        behind = !waiters.isEmpty() || wanted == Wanted.WHOLE_ONLY;
    }

    private boolean hasReached(Position other) {
        return wanted != Wanted.WHOLE_ONLY && position.includes(other);
    }

    /** Fetches the changes that the server has and this copy lacks. */
    public void sync() {
        loop.execute(this::syncIfDue);
    }

    /** Repeats all that is unanswered at once, because the server or the leader has changed. */
    public void repeat() {
        loop.execute(() -> {
            repeat(Long.MAX_VALUE);
            nextSyncMillis = Long.MIN_VALUE;
            syncPauseMillis = PUSH_MILLIS;
        });
    }

    /** Any thread. */
    public void receive(Frame.ToClient frame) {
        loop.execute(() -> {
            switch (frame) {
                case Frame.Update update -> onUpdate(update);
                case Frame.Done done -> onDone(done);
                case Frame.Found found -> onReply(found.id(), found);
                case Frame.Selected selected -> onReply(selected.id(), selected);
                case Frame.Watched watched -> onReply(watched.id(), watched);
                case Frame.ClientBlock block -> tables.download.receive(block.source(), block.block());
                case Frame.Applied applied -> onReply(applied.id(), applied);
                case Frame.Await await -> {
                    Runnable confirm = () -> network.send(await.origin(), new Frame.Applied(await.id()));
                    addWaiter(await.position(), MAX_SYNC_PAUSE_MILLIS, new CompletableFuture<>())
                            .thenRun(await.onArrival() ? confirm : () -> host.whenVisible(confirm));
                }
            }
        });
    }

    private <T> CompletableFuture<T> onLoop(Consumer<CompletableFuture<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> task.accept(result));
        return result;
    }

    private void request(Frame.Call call) {
        host.server().ifPresent(server -> send(server, call));
    }

    private void send(String server, Frame.Call call) {
        String via = loop.millis() < relayUntilMillis ? network.self() : null;
        network.send(server, new Frame.Request(network.self(), 0, call, via));
    }

    private CompletableFuture<Frame> ask(LongConsumer send, Duration timeout) {
        return onLoop(reply -> {
            long id = ++lastId;
            questions.put(
                    id,
                    new Question(
                            () -> send.accept(id),
                            loop.millis(),
                            nextRepeatMillis(),
                            loop.millis() + timeout.toMillis(),
                            reply));
            send.accept(id);
            wake();
        });
    }

    /** One round trip to the leader, and up to two from there to a majority. */
    private long nextRepeatMillis() {
        return loop.millis()
                + REPEAT_MILLIS
                + 3 * host.roundTripMillis()
                + (loop.millis() < lagUntilMillis ? lagMillis : 0);
    }

    /** Repetitions would make a slow log slower. One late reply may have been lost, so the lag grows step by step. */
    private void noteReply(long sinceMillis) {
        long late = loop.millis() - sinceMillis - REPEAT_MILLIS - 3 * host.roundTripMillis();
        long before = loop.millis() < lagUntilMillis ? lagMillis : 0;
        lagMillis = Math.clamp(2 * late, before / 2, Math.min(MAX_LAG_MILLIS, 2 * before + TICK_MILLIS));
        lagUntilMillis = loop.millis() + LAG_LASTS_MILLIS;
    }

    private void onReply(long id, Frame reply) {
        Question question = questions.remove(id);
        if (question != null) {
            if (!(reply instanceof Frame.Applied)) {
                noteReply(question.sinceMillis());
            }
            question.reply().complete(reply);
        }
    }

    private void sendBatch() {
        if (batch != null || queued.isEmpty()) {
            return;
        }
        List<Proposal> proposals = new ArrayList<>();
        for (long bytes = 0; !queued.isEmpty() && bytes < BATCH_BYTES; ) {
            bytes += queued.element().command().length;
            proposals.add(queued.remove());
        }
        byte[] commands = Cbor.list(proposals.stream().map(Proposal::command).toList());
        send(proposals, new Frame.Propose(session, ++sequence, commands), loop.millis());
    }

    private void send(List<Proposal> proposals, Frame.Propose frame, long sinceMillis) {
        batch = new Batch(proposals, frame, sinceMillis, nextRepeatMillis() + frame.commands().length / BYTES_A_MILLI);
        request(frame);
    }

    private void onDone(Frame.Done done) {
        Batch sent = batch;
        if (sent == null || done.session() != session || done.sequence() != sequence) {
            return;
        }
        batch = null;
        noteReply(sent.sinceMillis());
        Set<Integer> rejected = Set.copyOf(done.rejected());
        int end = 0;
        for (int i = 0; i < sent.proposals().size(); i++) {
            Proposal proposal = sent.proposals().get(i);
            end += proposal.claims();
            proposal.result()
                    .complete(
                            rejected.contains(i)
                                    ? Optional.empty()
                                    : Optional.of(written(done, end - proposal.claims(), end)));
        }
        sendBatch();
    }

    private static Written written(Frame.Done done, int firstClaim, int end) {
        Set<Integer> refused = new HashSet<>(0);
        for (int number : done.refused()) {
            if (number >= firstClaim && number < end) {
                refused.add(number - firstClaim);
            }
        }
        return new Written(done.position(), done.index(), refused, done.counts().subList(firstClaim, end));
    }

    private void onUpdate(Frame.Update update) {
        Position to = update.to();
        boolean whole = update.from() == Frame.Update.WHOLE;
        if (wanted != Wanted.WHOLE_ONLY && tables.follow(position)) {
            tableVersion.incrementAndGet();
        }
        boolean replaces = whole
                && wanted != Wanted.CHANGES
                && (to.includes(position) || to.isProvisional() && wanted == Wanted.WHOLE_ONLY);
        if (!replaces && position.includes(to)
                || position.history().replaces(to.history())
                || !whole && wanted == Wanted.WHOLE_ONLY) {
            return;
        }

        if (!whole && !position.equals(new Position(to.history(), update.from())) || !tables.apply(update, copy)) {
            addWaiter(to, GAP_MILLIS, new CompletableFuture<>());
            syncIfDue();
            return;
        }
        if (whole || update.rows().stream().anyMatch(rows -> !Table.isArchive(rows.table()))) {
            tableVersion.incrementAndGet();
        }
        apply(whole ? replacing(update.changes()) : update.changes());
        position = to;
        wanted = whole ? Wanted.CHANGES : wanted;
        repairing = whole ? "" : repairing;
        syncsElsewhere = false;
        nextSyncMillis = Long.MIN_VALUE;
        syncPauseMillis = PUSH_MILLIS;
        // A follower that needs everything asks for it.
        Frame onward = whole ? new Frame.Await(network.self(), 0, to, true) : update;
        host.followers().forEach(follower -> network.send(follower, onward));
        host.moved(to);
        List<Waiter> reached = waiters.stream()
                .filter(waiter -> to.includes(waiter.position()))
                .toList();
        waiters.removeIf(waiter -> to.includes(waiter.position()));
        noteBehind();
        reached.forEach(waiter -> waiter.reached().complete(null));
        if (whole) {
            ownTables.complete(null);
        }
    }

    /** Adds the removal of all other entries. */
    private List<Change> replacing(List<Change> all) {
        Entries next = new Entries();
        all.forEach(next::apply);
        Stream<Change> removals = copy.all()
                .filter(entry -> next.text(entry.set(), entry.id()).isEmpty())
                .map(entry -> Change.put(entry.set(), entry.id(), ""));
        return Stream.concat(removals, all.stream()).toList();
    }

    private void apply(List<Change> changes) {
        Map<String, Map<String, String>> changed = new LinkedHashMap<>();
        for (Change change : changes) {
            if (copy.apply(change)) {
                changed.computeIfAbsent(change.set(), _ -> new LinkedHashMap<>())
                        .put(change.id(), copy.text(change.set(), change.id()));
            }
        }
        changed.forEach(
                (set, texts) -> listeners.getOrDefault(set, List.of()).forEach(listener -> tell(listener, texts)));
    }

    private static void tell(Listener listener, Map<String, String> texts) {
        try {
            listener.changed(texts);
        } catch (RuntimeException e) {
            LOG.error("a change of the shared state could not be applied", e);
        }
    }

    private CompletableFuture<Void> addWaiter(Position awaited, long timeoutMillis, CompletableFuture<Void> reached) {
        if (hasReached(awaited)) {
            reached.complete(null);
        } else {
            waiters.add(new Waiter(awaited, loop.millis(), loop.millis() + timeoutMillis, reached));
            behind = true;
            wake();
        }
        return reached;
    }

    /** The reply may be large, so the pauses grow. */
    private void syncIfDue() {
        if (loop.millis() >= nextSyncMillis && !tables.download.isUnderWay()) {
            syncPauseMillis = Math.min(
                    2 * syncPauseMillis,
                    waiters.isEmpty() && wanted == Wanted.CHANGES ? REPEAT_MILLIS : MAX_SYNC_PAUSE_MILLIS);
            nextSyncMillis = loop.millis() + syncPauseMillis;
            // A server that has not sent a change which other nodes have may be frozen.
            syncsElsewhere =
                    !syncsElsewhere && !waiters.isEmpty() && position.history().exists();
            Optional<String> server = syncsElsewhere ? host.otherServer().or(host::server) : host.server();
            server.ifPresent(core -> send(core, new Frame.Sync(wanted == Wanted.CHANGES ? position : Position.NONE)));
        }
    }

    private void wake() {
        if (!ticking) {
            ticking = true;
            loop.schedule(this::tick, TICK_MILLIS);
        }
    }

    private void tick() {
        ticking = false;
        long now = loop.millis();
        expire(now);
        if (batch != null && batch.repeatMillis() <= now
                || questions.values().stream().anyMatch(question -> question.repeatMillis() <= now)) {
            relayUntilMillis = now + RELAY_MILLIS;
        }
        repeat(now);
        sendBatch();
        if (wanted != Wanted.CHANGES
                || waiters.stream()
                        .anyMatch(waiter -> now - waiter.sinceMillis() >= PUSH_MILLIS + 2 * host.roundTripMillis()
                                || !position.history().exists())) {
            syncIfDue();
        }
        if (batch != null || !questions.isEmpty() || !waiters.isEmpty() || wanted != Wanted.CHANGES) {
            wake();
        }
    }

    private void expire(long now) {
        List<CompletableFuture<?>> late = new ArrayList<>();
        queued.removeIf(proposal -> loop.isMissed(now - proposal.endMillis()) && late.add(proposal.result()));
        questions
                .values()
                .removeIf(question -> loop.isMissed(now - question.endMillis()) && late.add(question.reply()));
        waiters.removeIf(waiter -> loop.isMissed(now - waiter.endMillis()) && late.add(waiter.reached()));
        noteBehind();
        Batch sent = batch;
        if (sent != null) {
            List<Proposal> over = sent.proposals().stream()
                    .filter(proposal -> loop.isMissed(now - proposal.endMillis()))
                    .toList();
            over.forEach(proposal -> late.add(proposal.result()));
            batch = over.size() == sent.proposals().size() ? null : sent;
        }
        late.forEach(future -> future.completeExceptionally(new NoReplyException()));
    }

    private void repeat(long dueMillis) {
        if (batch != null && batch.repeatMillis() <= dueMillis) {
            send(batch.proposals(), batch.frame(), batch.sinceMillis());
        }
        questions.replaceAll((_, question) -> {
            if (question.repeatMillis() > dueMillis) {
                return question;
            }
            question.send().run();
            return new Question(
                    question.send(),
                    question.sinceMillis(),
                    nextRepeatMillis(),
                    question.endMillis(),
                    question.reply());
        });
    }
}
