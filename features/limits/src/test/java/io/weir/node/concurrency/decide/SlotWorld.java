package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Importance;
import io.weir.node.concurrency.decide.SlotRequest.Verdict;
import io.weir.node.state.decide.Slot;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.protocol.cluster.SlotMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes with real {@link SlotNode}s, a network and a backend, in simulated time. Times are in milliseconds. */
final class SlotWorld {
    final Random random;
    final List<Node> nodes = new ArrayList<>();
    final List<Request> requests = new ArrayList<>();

    Concurrency limit;
    DoubleSupplier serviceMillis = () -> 100;
    /** Further requests wait at the backend. */
    int workers = Integer.MAX_VALUE;

    double maxDelayMillis = 2;
    double loss;
    BiPredicate<Integer, Integer> isCut = (_, _) -> false;

    int messages;

    /** Nodes are dealt out to so many regions in a row, 20 to 250 ms apart. */
    private int regions = 1;

    int farMessages;
    /** The most requests of one key that the backend has had at a time. */
    int peak;

    private final Scheduler scheduler = new Scheduler();
    private final Map<Long, Integer> atBackend = new HashMap<>();
    private final Queue<Request> backlog = new ArrayDeque<>();
    private int busy;

    final class Node {
        final int index;
        final long offset = random.nextLong();
        final double clockRate = 0.99 + 0.02 * random.nextDouble();
        final SlotInbox inbox = new SlotInbox(() -> wakeAfter(0.05), NodeClock.SYSTEM::isMissed);
        final GateTable table = new GateTable("upstream/app", inbox);
        final SlotNode logic;
        final Set<Request> inFlight = new HashSet<>();
        boolean dead;
        double frozenUntil;
        private long wakeAt = Long.MAX_VALUE;

        Node(int index) {
            this.index = index;
            logic = new SlotNode("" + index, inbox, (to, message) -> send(Integer.parseInt(to), message), nanos());
        }

        long nanos() {
            return offset + (long) (scheduler.now() * clockRate);
        }

        private void send(int to, SlotMessage message) {
            messages++;
            double trip = roundTrip(index, to);
            farMessages += trip > 0 ? 1 : 0;
            if (!isCut.test(index, to) && random.nextDouble() >= loss) {
                Node receiver = nodes.get(to);
                receiver.run(trip / 2 + (maxDelayMillis + trip / 10) * random.nextDouble(), () -> {
                    receiver.logic.receive(message, receiver.nanos());
                    receiver.step();
                });
            }
        }

        void run(double delay, Runnable action) {
            after(delay, () -> {
                if (now() < frozenUntil) {
                    run(frozenUntil - now() + random.nextDouble(), action);
                } else if (!dead) {
                    action.run();
                }
            });
        }

        private void wakeAfter(double delay) {
            long at = scheduler.now() + toNanos(delay);
            if (at < wakeAt) {
                wakeAt = at;
                run(delay, () -> {
                    if (wakeAt <= scheduler.now()) {
                        wakeAt = Long.MAX_VALUE;
                        step();
                    }
                });
            }
        }

        void step() {
            long delay = logic.step(nanos());
            if (delay != SlotNode.NEVER) {
                wakeAfter(delay / 1e6 + 0.5);
            }
        }

        void kill() {
            dead = true;
            List.copyOf(inFlight).forEach(Request::leaveBackend);
        }
    }

    final class Request extends SlotRequest {
        final Node node;
        final double arrived = now();
        double started = -1;
        double ended = -1;
        double service;

        @Nullable
        Verdict verdict;

        private Slot held = this;
        private long sentNanos;

        Request(Node node, long key, Importance importance, long client) {
            super(node.table, key, SlotWorld.this.limit, importance, client);
            this.node = node;
        }

        @Override
        protected void onVerdict(Verdict decided) {
            if (decided == Verdict.ADMITTED) {
                start();
            } else {
                verdict = decided;
                ended = now();
            }
        }

        private void start() {
            verdict = Verdict.ADMITTED;
            started = now();
            sentNanos = node.nanos();
            node.inFlight.add(this);
            peak = Math.max(peak, atBackend.merge(key, 1, Integer::sum));
            backlog.add(this);
            work();
        }

        private void leaveBackend() {
            if (node.inFlight.remove(this)) {
                atBackend.merge(key, -1, Integer::sum);
            }
        }

        private void finish() {
            busy--;
            leaveBackend();
            work();
            node.run(0, () -> {
                ended = now();
                held.release(sentNanos, (long) ((now() - started) * 1e6));
            });
        }

        boolean isRejected() {
            return verdict != null && verdict != Verdict.ADMITTED;
        }
    }

    SlotWorld(long seed, int cores, int edges, Concurrency limit) {
        this.random = new Random(seed);
        this.limit = limit;
        IntStream.range(0, cores + edges).forEach(index -> nodes.add(new Node(index)));
        List<String> ids = IntStream.range(0, cores).mapToObj(String::valueOf).toList();
        nodes.forEach(node -> node.logic.members(ids, ids, cores + edges));
    }

    private double roundTrip(int from, int to) {
        int distance = Math.abs(from % regions - to % regions);
        return distance == 0 ? 0 : 20 + 230.0 * (distance - 1) / (regions - 2);
    }

    /** @param scoped whether each region decides alone */
    void spreadOver(int count, boolean scoped) {
        regions = count;
        for (Node node : nodes) {
            if (scoped) {
                List<String> voters = nodes.stream()
                        .filter(other -> roundTrip(node.index, other.index) == 0)
                        .limit(5)
                        .map(other -> "" + other.index)
                        .toList();
                node.logic.members(voters, voters, nodes.size() / count);
            } else {
                node.logic.roundTrip(toNanos(Math.max(roundTrip(node.index, 0), roundTrip(node.index, count - 1))));
            }
        }
    }

    /** Each node learns of the new core nodes within a second. */
    void changeCores(double at, int... cores) {
        List<String> ids = IntStream.of(cores).mapToObj(String::valueOf).toList();
        for (Node node : nodes) {
            node.run(at - now() + 1000 * random.nextDouble(), () -> node.logic.members(ids, ids, nodes.size()));
        }
    }

    private void work() {
        while (busy < workers && !backlog.isEmpty()) {
            Request next = backlog.remove();
            busy++;
            next.service = serviceMillis.getAsDouble();
            after(next.service, next::finish);
        }
    }

    /** In milliseconds, as all times here. */
    double now() {
        return scheduler.now() / 1e6;
    }

    void after(double delay, Runnable action) {
        scheduler.after(toNanos(delay), action);
    }

    void runUntil(double time) {
        scheduler.runUntil(toNanos(time));
    }

    private static long toNanos(double millis) {
        return Math.round(millis * 1e6);
    }

    boolean isQuiet() {
        return scheduler.isIdle();
    }

    /** A request arrives now(), as in the filter. */
    Request send(int index, long key, Importance importance, long client) {
        Node node = nodes.get(index);
        Request request = new Request(node, key, importance, client);
        requests.add(request);
        Slot slot = node.table.isOnHold() ? null : node.table.tryAcquire(key, limit, node.nanos());
        if (slot == null) {
            node.table.await(request);
        } else {
            request.held = slot;
            request.start();
        }
        return request;
    }

    /** Requests at random times, each from a client of its own. */
    void load(double from, double until, double perSecond, IntSupplier node, IntSupplier key) {
        for (double at = from; at < until; at += exponential(1000 / perSecond)) {
            Node target = nodes.get(node.getAsInt());
            target.run(at - now(), () -> send(target.index, key.getAsInt(), Importance.NORMAL, random.nextLong()));
        }
    }

    void load(double from, double until, double perSecond) {
        load(from, until, perSecond, () -> random.nextInt(nodes.size()), () -> 0);
    }

    double exponential(double mean) {
        return -mean * Math.log(1 - random.nextDouble());
    }

    List<Request> arrived(double from, double until) {
        return requests.stream()
                .filter(one -> one.arrived >= from && one.arrived < until)
                .toList();
    }

    /** The mean number of requests that the backend was working on. */
    double inUse(double from, double until) {
        return requests.stream()
                        .filter(one -> one.started >= 0 && one.ended >= 0)
                        .mapToDouble(one ->
                                Math.max(0, Math.min(until, one.ended) - Math.max(from, one.ended - one.service)))
                        .sum()
                / (until - from);
    }
}
