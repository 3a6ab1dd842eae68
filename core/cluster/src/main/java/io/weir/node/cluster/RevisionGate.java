package io.weir.node.cluster;

import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.log.Position;
import io.weir.node.log.Row;
import io.weir.node.log.Table;
import io.weir.node.log.TableDisk;
import io.weir.node.log.Upcoming;
import io.weir.node.support.NodeClock;
import io.weir.node.support.UnreadableTableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a revision, its stored consumers and its lifts visible together. While the log has a revision that is not live, requests see the
 * consumers and lifts as they were before that entry. New revocations, bans and holds apply at once.
 *
 * <p>New consumers under old access rules would be a state that the gateway has never had. And an operator lifts a revocation after a
 * revision has made it needless, for example by removing the leaked key.
 *
 * <p>A revision is overdue when its compilation has failed, or after {@link #MAX_WAIT}. If consumers have changed with it or after it,
 * neither the old nor the new ones can be used, and the node {@link #rejectsCredentials} until the revision is live.
 *
 * <p>Thread-safe, never blocks. Requests take no lock.
 */
public final class RevisionGate {
    /** The set of the log that has the revision. */
    public static final String SET = "config";

    /** The entry of that set which has the {@link #key} of the revision. */
    public static final String KEY = "key";

    /** The entry of that set which has the {@code ConfigMark} of the revision, as JSON. */
    public static final String MARK = "mark";
    /** The first byte of the key of each consumer in {@link #TABLE}. */
    public static final char CONSUMER_PREFIX = 'c';
    /** The table of the stored consumers. */
    public static final String TABLE = "consumers";

    public static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(RevisionGate.class);

    /** Each keeps files and some heap. Only the live revision and the one that is being compiled need theirs. */
    private static final int MAX_HELD_TABLES = 4;

    /** A node that asks for a confirmation repeats its question. */
    private static final int MAX_WAITERS = 1_024;

    private static final Table UNAVAILABLE = new Table() {
        @Override
        public byte[] get(byte[] key) {
            throw new UnreadableTableException(new IOException("the revision of the consumers is not live"));
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            return List.of(new Row(from, get(from)));
        }
    };

    private final Source source;
    private final NodeClock clock;
    private final Executor loop;
    private final List<Restrictions> restrictions = new CopyOnWriteArrayList<>();
    private final Deque<Runnable> waiters = new ArrayDeque<>();

    /** The revisions after the live one, in the order of the log. */
    private final List<Pending> pending = new ArrayList<>();

    private Position seen = Position.NONE;

    /** The key of the revision that requests use; empty if there is none. */
    private String live = "";

    /** While none is live: the key of the revision that requests will use first, or of an earlier one. */
    private Optional<String> first = Optional.empty();

    /** What requests read instead of the latest table. */
    private volatile @Nullable Table shown;

    private volatile long version;

    /** Runs on the loop when pending revisions have become live, and their lifts have been passed on. */
    volatile Runnable onCurrent = () -> {};

    /** This node's copy of {@link #TABLE}. Any thread. */
    interface Source {
        Table latest();

        /** See {@link LogClient#fix}. */
        TableDisk.Fixed fix();
    }

    /** A revision of the log that is not live. */
    private static final class Pending {
        final String key;
        Runnable cancelDeadline = () -> {};
        boolean overdue;
        boolean isOver;

        /** Whether it is known to have all consumers of the live configuration. */
        boolean keepsConfigured;

        /** Whether stored consumers may have changed while it was the latest revision. */
        boolean changesStored;

        /** Whether the table existed before that. */
        boolean hadTable = true;

        /** The table before that; null once it has been released. */
        @Nullable
        HeldTable before;

        Pending(String key) {
            this.key = key;
        }
    }

    /** @param loop the one on which the listeners of the log run */
    RevisionGate(Source source, NodeClock clock, Executor loop) {
        this.source = source;
        this.clock = clock;
        this.loop = loop;
    }

    /** Identifies a revision. Part of the stored format. */
    public static String key(long number, String hash) {
        return number == 0 ? "" : number + " " + hash;
    }

    private static long number(String key) {
        return key.isEmpty() ? 0 : Long.parseLong(key, 0, key.indexOf(' '), 10);
    }

    /** The stored consumers for requests. Do not keep the table. Its reads fail while the node {@link #rejectsCredentials}. */
    public Table consumers() {
        Table instead = shown;
        return instead == null ? source.latest() : instead;
    }

    /** Rises whenever {@link #consumers} changes to another table. */
    long version() {
        return version;
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean rejectsCredentials() {
        return shown == UNAVAILABLE;
    }

    /** Whether the latest revision that this node has of the log is live. */
    public synchronized boolean isCurrent() {
        return pending.isEmpty();
    }

    /** The log is about to change. */
    synchronized void before(Upcoming change) {
        Position position = change.position();
        if (seen.includes(position) && !seen.equals(position) || seen.history().replaces(position.history())) {
            return;
        }
        seen = position;
        String logged = change.text(SET, KEY);
        if (logged.equals(live) || logged.isEmpty()) {
            finish(pending.size());
            return;
        }
        if (pending.isEmpty() || !last().key.equals(logged)) {
            Pending next = new Pending(logged);
            pending.add(next);
            next.cancelDeadline = clock.onDeadline(MAX_WAIT, () -> expire(next));
        }
        if (!last().changesStored && change.changes(TABLE)) {
            hold(last());
        }
        publish();
    }

    private Pending last() {
        return pending.getLast();
    }

    @SuppressWarnings("ReferenceEquality")
    private void hold(Pending revision) {
        revision.changesStored = true;
        revision.hadTable = source.latest() != Table.EMPTY;
        if (!revision.overdue) {
            try {
                revision.before = new HeldTable(source.fix());
            } catch (UncheckedIOException e) {
                LOG.debug("the stored consumers cannot be read", e); // the table reports its damage
            }
        }
        List<Pending> holding =
                pending.stream().filter(one -> one.before != null).toList();
        if (holding.size() > MAX_HELD_TABLES) {
            release(List.of(holding.get(MAX_HELD_TABLES / 2)));
        }
    }

    /** Call before the node chooses a revision to compile. It takes requests with its first one, even if the log has gone on. */
    public synchronized void choosesAtLeast(long number, String hash) {
        first = Optional.of(key(number, hash));
    }

    /** Call when requests begin to use this revision. */
    public synchronized void activated(long number, String hash) {
        live = key(number, hash);
        finish(countUpTo(live));
        publish();
    }

    /** This node cannot compile the revision, and tries again later. */
    public synchronized void failed(long number, String hash) {
        giveUp(pending.subList(0, countUpTo(key(number, hash))));
    }

    /** The revision has all consumers of the live configuration unchanged, so waiting for it lets no deleted key in. */
    public synchronized void keepsConfiguredConsumers(long number, String hash) {
        pending.subList(0, countUpTo(key(number, hash))).forEach(one -> one.keepsConfigured = true);
        publish();
    }

    /** The copy of the log may be wrong, or its files are about to be closed. */
    synchronized void releaseTables() {
        release(pending);
    }

    private synchronized void expire(Pending revision) {
        giveUp(pending.subList(0, pending.indexOf(revision) + 1));
    }

    private void giveUp(List<Pending> revisions) {
        for (Pending one : revisions) {
            one.overdue = true;
            one.cancelDeadline.run();
        }
        release(revisions);
    }

    /** The number of pending revisions that this one includes. Numbers can fall when a cluster is formed anew. */
    private int countUpTo(String key) {
        int byNumber = 0;
        for (int count = pending.size(); count > 0; count--) {
            String other = pending.get(count - 1).key;
            if (other.equals(key)) {
                return count;
            }
            byNumber = byNumber == 0 && number(other) < number(key) ? count : byNumber;
        }
        return byNumber;
    }

    /** The first pending revisions are live, or have left the log. */
    private void finish(int count) {
        if (count > 0) {
            List<Pending> over = List.copyOf(pending.subList(0, count));
            pending.subList(0, count).clear();
            for (Pending one : over) {
                one.isOver = true;
                one.cancelDeadline.run();
            }
            release(over);
            loop.execute(this::passLifts);
        }
    }

    /** Requests get their next table first, so that a read which meets a released one can be repeated. */
    private void release(List<Pending> revisions) {
        List<HeldTable> tables = new ArrayList<>();
        for (Pending one : revisions) {
            if (one.before != null) {
                tables.add(one.before);
                one.before = null;
            }
        }
        publish();
        tables.forEach(HeldTable::release);
    }

    @SuppressWarnings({"ReferenceEquality", "NonAtomicVolatileUpdate"}) // under the lock
    private void publish() {
        Table next = choose();
        if (next != shown) {
            if (next == UNAVAILABLE) {
                LOG.warn(
                        "credentials are rejected until revision {} is live on this node, because consumers may have changed",
                        number(last().key));
            } else if (rejectsCredentials()) {
                LOG.info("credentials are accepted again");
            }
            shown = next;
            version++;
        }
    }

    /** Null if requests may read the latest table. */
    private @Nullable Table choose() {
        if (live.isEmpty()) {
            return null;
        }
        if (pending.stream().anyMatch(one -> one.overdue && !one.keepsConfigured)) {
            return UNAVAILABLE;
        }
        for (Pending one : pending) {
            if (one.changesStored) {
                return one.before == null ? UNAVAILABLE : one.hadTable ? one.before : Table.EMPTY;
            }
        }
        return null;
    }

    /**
     * Returns the listener for a set of restrictions. It passes on new ones at once, and lifts when their revision is live.
     *
     * @param hasEnded whether an entry with this text restricts nothing any more
     */
    LogClient.Listener guard(String set, LogClient.Listener listener, Predicate<String> hasEnded) {
        Restrictions guarded = new Restrictions(set, listener, hasEnded);
        restrictions.add(guarded);
        return guarded;
    }

    /** False if the command takes effect on each node as soon as it arrives. An empty one stands for all earlier commands. */
    boolean mayDefer(Command command) {
        return command.changes().isEmpty()
                || command.rows().stream().anyMatch(rows -> rows.table().equals(TABLE))
                || command.changes().stream()
                        .anyMatch(change -> restrictions.stream()
                                .anyMatch(one -> one.set.equals(change.set()) && one.ends(change.text())));
    }

    /** On the loop. Runs the task there when requests see all that the listeners have got. It may be dropped if that takes long. */
    void whenVisible(Runnable task) {
        if (!isDeferring()) {
            task.run();
        } else if (waiters.add(task) && waiters.size() > MAX_WAITERS) {
            waiters.remove();
        }
    }

    /** A node that starts takes no requests before its first revision is live, so only later ones count. */
    private synchronized boolean isDeferring() {
        List<Pending> awaited = live.isEmpty()
                ? pending.subList(first.map(this::countUpTo).orElse(pending.size()), pending.size())
                : pending;
        return awaited.stream().anyMatch(one -> one.changesStored)
                || restrictions.stream()
                        .flatMap(one -> one.lifts.values().stream())
                        .anyMatch(lift -> !live.isEmpty() || awaited.contains(lift.after));
    }

    private void passLifts() {
        restrictions.forEach(one -> one.changed(Map.of()));
        while (!waiters.isEmpty() && !isDeferring()) {
            waiters.remove().run();
        }
        onCurrent.run();
    }

    private record Lift(String text, Pending after) {}

    /** One set of revocations, bans or holds. Confined to the loop. */
    private final class Restrictions implements LogClient.Listener {
        final String set;
        final Map<String, Lift> lifts = new HashMap<>();
        private final LogClient.Listener listener;
        private final Predicate<String> hasEnded;

        /** The ids of the entries that the listener has. */
        private final Set<String> passed = new HashSet<>();

        Restrictions(String set, LogClient.Listener listener, Predicate<String> hasEnded) {
            this.set = set;
            this.listener = listener;
            this.hasEnded = hasEnded;
        }

        boolean ends(String text) {
            return text.isEmpty() || hasEnded.test(text);
        }

        @Override
        public void changed(Map<String, String> texts) {
            Map<String, String> due = new HashMap<>();
            Pending awaited;
            synchronized (RevisionGate.this) {
                awaited = pending.isEmpty() ? null : last();
                lifts.forEach((id, lift) -> {
                    if (lift.after.isOver) {
                        due.put(id, lift.text);
                    }
                });
            }
            due.keySet().forEach(lifts::remove);
            texts.forEach((id, text) -> {
                if (awaited != null && passed.contains(id) && ends(text)) {
                    lifts.put(id, new Lift(text, awaited));
                } else {
                    lifts.remove(id);
                    due.put(id, text);
                }
            });
            if (!due.isEmpty()) {
                pass(due);
            }
        }

        private void pass(Map<String, String> texts) {
            texts.forEach((id, text) -> {
                if (text.isEmpty()) {
                    passed.remove(id);
                } else {
                    passed.add(id);
                }
            });
            listener.changed(texts);
        }
    }

    /** Rows that stay open until the last read has ended. */
    private final class HeldTable implements Table {
        private final TableDisk.Fixed rows;

        /** The reads under way, and 1 until the release. */
        private final AtomicInteger users = new AtomicInteger(1);

        HeldTable(TableDisk.Fixed rows) {
            this.rows = rows;
        }

        @Override
        public byte[] get(byte[] key) {
            return read(table -> table.get(key));
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            return read(table -> table.scan(from, limit));
        }

        private <T> T read(Function<Table, T> read) {
            if (users.getAndUpdate(known -> known == 0 ? 0 : known + 1) == 0) {
                return read.apply(consumers());
            }
            try {
                return read.apply(rows);
            } finally {
                release();
            }
        }

        void release() {
            if (users.decrementAndGet() == 0) {
                rows.close();
            }
        }
    }
}
