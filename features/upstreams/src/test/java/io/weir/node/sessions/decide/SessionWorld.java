package io.weir.node.sessions.decide;

import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Proposal;
import io.weir.protocol.hash.Rendezvous;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Session nodes on a simulated network, with a membership and a sharding that each node learns of at its own time. */
final class SessionWorld {
    static final long MS = 1_000_000;
    static final String UPSTREAM = "u";

    final SplittableRandom random;
    final List<Node> members = new ArrayList<>();

    /** Pairs of ids, from and to. */
    final Set<List<String>> cuts = new HashSet<>();

    long now;
    long idleMillis = 600_000;
    int capacity = 1_000_000;
    double loss;
    long maxDelay = MS;
    long messages;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final Map<Integer, Node> placed = new HashMap<>();
    private long numbers;

    private record Event(long at, long number, Runnable task) {}

    final class Node implements SessionNode.Effects {
        final String id = "n" + random.nextInt(1_000_000);
        final boolean core;
        final SessionTables tables = new SessionTables(_ -> idleMillis, capacity, random.nextLong());
        final SessionNode node;
        boolean runs = true;
        long pausedUntil;
        private long viewNumber;
        private long alarm = Long.MAX_VALUE;

        Node(boolean core, List<Assignment> file) {
            this.core = core;
            file.forEach(entry -> tables.load(entry, idleMillis, now));
            node = new SessionNode(id, tables, this, now);
        }

        void run(Runnable task) {
            if (runs && now < pausedUntil) {
                after(pausedUntil - now, () -> run(task));
            } else if (runs) {
                task.run();
                long next = node.step(now);
                if (next > 0 && (alarm <= now || now + next < alarm)) {
                    long at = now + next;
                    alarm = at;
                    after(next, () -> {
                        if (alarm == at) {
                            run(() -> {});
                        }
                    });
                }
            }
        }

        /** It has joined, and is not paused. */
        boolean isReady() {
            return viewNumber > 0 && now >= pausedUntil;
        }

        /** As a request does it. */
        void request(String key, String proposed, BiConsumer<String, Outcome> then) {
            String cached = cached(key);
            if (cached != null) {
                then.accept(cached, Outcome.FOUND);
            } else {
                propose(key, proposed, Proposal.NONE, Basis.BALANCER, then);
            }
        }

        @Nullable
        String cached(String key) {
            SessionTable table = tables.find(UPSTREAM);
            return table == null
                    ? null
                    : table.use(
                            id(key),
                            idleMillis,
                            now,
                            (upstream, used) ->
                                    after(0, () -> run(() -> node.used(new SessionId(upstream, used), now))));
        }

        void propose(String key, String proposed, String lost, Basis basis, BiConsumer<String, Outcome> then) {
            run(() -> node.propose(new Proposal(UPSTREAM, id(key), key, proposed, lost, basis), then::accept, now));
        }

        List<Assignment> file() {
            return tables.all().stream()
                    .flatMap(table -> table.segmentsFrom(0, now))
                    .flatMap(List::stream)
                    .toList();
        }

        @Override
        public void send(String member, SessionBatch batch) {
            messages++;
            byte[] bytes = batch.encode();
            if (bytes.length > 200_000) {
                throw new AssertionError("a message has " + bytes.length + " bytes");
            }
            if (random.nextDouble() >= loss && !cuts.contains(List.of(id, member))) {
                // Mostly in order, as on a connection.
                long delay = random.nextDouble() < loss ? random.nextLong(20 * maxDelay) : maxDelay;
                members.stream()
                        .filter(to -> to.id.equals(member))
                        .forEach(to ->
                                after(delay, () -> to.run(() -> to.node.receive(SessionBatch.decode(bytes), now))));
            }
        }

        @Override
        public void wake(int group) {
            after(random.nextLong(MS, 300 * MS), () -> {
                if (!members.contains(placed.get(group))) {
                    place(group);
                }
            });
        }

        @Override
        public @Nullable String former(Proposal proposal) {
            return null;
        }

        @Override
        public boolean isMissed(long overdueNanos) {
            return overdueNanos >= 0;
        }

        @Override
        public long wallSeconds() {
            return 1_800_000_000 + now / 1_000_000_000 + id.hashCode() % 5;
        }

        @Override
        public long roundTripNanos() {
            return 2 * maxDelay;
        }
    }

    SessionWorld(long seed, int cores, int edges) {
        random = new SplittableRandom(seed);
        IntStream.range(0, cores + edges).forEach(i -> members.add(new Node(i < cores, List.of())));
        announce(0);
        run(10 * MS);
    }

    static long id(String key) {
        return Rendezvous.hash(key) | 1;
    }

    List<Node> cores() {
        return members.stream().filter(node -> node.core).toList();
    }

    Node any(List<Node> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Sharding moves the group. */
    void place(int group) {
        Node next = any(cores());
        Node before = placed.put(group, next);
        if (before != null) {
            before.run(() -> before.node.place(group, false, now));
        }
        next.run(() -> next.node.place(group, true, now));
    }

    Node start(boolean core, List<Assignment> file) {
        Node node = new Node(core, file);
        members.add(node);
        announce(500 * MS);
        return node;
    }

    void remove(Node node) {
        node.runs = false;
        members.remove(node);
        announce(500 * MS);
    }

    /** Each node learns within that time who is a member, and whom it reaches. */
    void announce(long within) {
        long number = ++numbers;
        List<String> keepers = cores().stream().map(node -> node.id).sorted().toList();
        List<String> others = members.stream()
                .filter(node -> !node.core)
                .map(node -> node.id)
                .sorted()
                .toList();
        for (Node node : members) {
            Set<String> unreachable = members.stream()
                    .filter(other -> !other.runs || cuts.contains(List.of(node.id, other.id)))
                    .map(other -> other.id)
                    .collect(Collectors.toSet());
            boolean isolated =
                    2 * keepers.stream().filter(id -> !unreachable.contains(id)).count() <= keepers.size();
            after(
                    random.nextLong(within + 1),
                    () -> node.run(() -> {
                        if (number > node.viewNumber) {
                            node.viewNumber = number;
                            node.node.setView(new SessionView(node.id, keepers, others, unreachable, isolated), now);
                        }
                    }));
        }
    }

    void cut(Node one, Node other) {
        cuts.add(List.of(one.id, other.id));
        cuts.add(List.of(other.id, one.id));
    }

    void after(long delay, Runnable task) {
        events.add(new Event(now + delay, ++numbers, task));
    }

    void run(long nanos) {
        long end = now + nanos;
        while (!events.isEmpty() && events.element().at <= end) {
            Event next = events.remove();
            now = next.at;
            next.task.run();
        }
        now = end;
    }

    boolean hasTimers() {
        return !events.isEmpty();
    }
}
