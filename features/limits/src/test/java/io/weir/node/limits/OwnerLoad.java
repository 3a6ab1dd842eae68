package io.weir.node.limits;

import com.sun.management.ThreadMXBean;
import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitCell;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitMembers;
import io.weir.node.limits.decide.LimitNode;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.state.decide.KeyCapacity;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a request costs the owners, without the transport. Real {@link LimitNode}s exchange encoded batches on one thread, with a
 * simulated clock. Three core nodes own all partitions, and the edge nodes get requests for random keys, far below their limits.
 *
 * <p>{@link #main} prints the CPU time for 5 to 200 nodes, twice. In the simulation, the edge nodes displace the owners' data from the
 * processor's caches, and the more so the more nodes there are. On machines of their own they would not. So the second figure is from new core
 * nodes that get the recorded messages, without any edge node.
 */
public final class OwnerLoad {
    /** Has credit on up to 200 nodes. */
    public static final LimitSpec ON_CREDIT = new LimitSpec("on-credit", 1_000, 1_000, WhenOwnerLost.SHARE);

    /** Has neither credit nor leases from five nodes on. */
    public static final LimitSpec ASKED = new LimitSpec("asked", 10, 20, WhenOwnerLost.SHARE);

    private static final int CORES = 3;
    private static final int KEYS = 100_000;
    private static final int PER_SECOND = 40_000;

    /** Edge nodes get shares after 5.5 s, and credit after that. */
    private static final int WARM_UP_MILLIS = 8_000;

    private static final int MEASURED_MILLIS = 5_000;
    private static final long STEP_NANOS = 1_000_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Node> byName = new HashMap<>();

    private final SplittableRandom random = new SplittableRandom(1);
    private final int requestsPerStep;
    private long now;
    private long admitted;
    private long onCredit;
    private final List<Sent> underWay = new ArrayList<>();

    /** What each core node has received in each step. */
    private final List<List<Object>> received = new ArrayList<>();

    /** @param message a batch, or a {@link Routed} */
    private record Sent(Node to, Object message) {}

    private record Routed(String member, LeaseMessage message) {}

    /** The CPU time, the allocations and the sent bytes are those of the three core nodes. */
    public record Result(
            long requests, long admitted, long onCredit, long cpuNanos, long allocatedBytes, long sentBytes) {
        double micros() {
            return cpuNanos / 1e3 / requests;
        }
    }

    /** @param perSecond requests of all edge nodes together; a multiple of 1,000 */
    public OwnerLoad(int count, LimitSpec limit, int perSecond) {
        this.requestsPerStep = perSecond / 1_000;
        for (int i = 0; i < count; i++) {
            Node node = new Node("UniqueAddress(pekko://weir@10.0.0." + i + ":7355," + random.nextLong() + ")", limit);
            nodes.add(node);
            byName.put(node.name, node);
        }
        Set<String> all = byName.keySet();
        Set<String> edges = edges().stream().map(node -> node.name).collect(Collectors.toSet());
        LimitMembers members = new LimitMembers(all, all, all, edges, Set.of(), Set.of(), false, false);
        nodes.forEach(node -> node.limits.members(members, now));
        for (int partition = 0; partition < BucketKey.PARTITIONS; partition++) {
            LimitNode host = host(partition).limits;
            host.own(host.first(partition, 1, now), now);
        }
    }

    /** @param args the sizes of the clusters */
    public static void main(String[] args) {
        List<Integer> counts = args.length == 0
                ? List.of(5, 20, 50, 200)
                : Stream.of(args).map(Integer::valueOf).toList();
        System.out.println(
                "limit      nodes  on credit  bytes  us with edge nodes  against the first  us alone  against the first");
        for (LimitSpec limit : List.of(ON_CREDIT, ASKED)) {
            measure(20, limit); // compiles the code
            List<Measured> rows = new ArrayList<>();
            for (int count : counts) {
                Measured row = measure(count, limit);
                rows.add(row);
                System.out.printf(
                        Locale.ROOT,
                        "%-9s  %5d  %7d %%  %5d  %18.2f  %17.2f  %8.2f  %17.2f%n",
                        limit.name(),
                        count,
                        100 * row.together.onCredit / row.together.requests,
                        row.together.allocatedBytes / row.together.requests,
                        row.together.micros(),
                        row.together.micros() / rows.getFirst().together.micros(),
                        row.aloneMicros,
                        row.aloneMicros / rows.getFirst().aloneMicros);
            }
        }
    }

    /** @param aloneMicros the median of the replays */
    private record Measured(Result together, double aloneMicros) {}

    private static Measured measure(int count, LimitSpec limit) {
        OwnerLoad load = new OwnerLoad(count, limit, PER_SECOND);
        load.run(WARM_UP_MILLIS);
        Result together = load.run(MEASURED_MILLIS);
        double[] micros = new double[3];
        for (int i = 0; i < micros.length; i++) {
            OwnerLoad alone = new OwnerLoad(count, limit, PER_SECOND);
            Iterator<List<Object>> messages = load.received.iterator();
            alone.replay(WARM_UP_MILLIS, messages);
            Result result = alone.replay(MEASURED_MILLIS, messages);
            if (result.sentBytes != together.sentBytes) {
                throw new AssertionError("the replay differs: " + result + ", " + together);
            }
            micros[i] = result.micros();
        }
        Arrays.sort(micros);
        return new Measured(together, micros[1]);
    }

    public Result run(int millis) {
        return steps(millis, () -> {
            for (int i = 0; i < requestsPerStep; i++) {
                byte[] key = ("client-" + random.nextInt(KEYS)).getBytes(StandardCharsets.US_ASCII);
                nodes.get(random.nextInt(CORES, nodes.size())).request(key);
            }
            edges().forEach(Node::work);
            deliver();
            for (Node core : nodes.subList(0, CORES)) {
                received.add(List.copyOf(core.inbox));
            }
        });
    }

    private Result replay(int millis, Iterator<List<Object>> messages) {
        return steps(millis, () -> {
            nodes.forEach(node -> node.inbox.clear());
            nodes.subList(0, CORES).forEach(core -> core.inbox.addAll(messages.next()));
        });
    }

    /** @param arrivals fills the inboxes of the core nodes for one step */
    private Result steps(int millis, Runnable arrivals) {
        admitted = 0;
        onCredit = 0;
        long cpuNanos = 0;
        long allocatedBytes = 0;
        long sentBytes = 0;
        for (int step = 0; step < millis; step++) {
            now += STEP_NANOS;
            deliver();
            arrivals.run();
            allocatedBytes -= THREADS.getCurrentThreadAllocatedBytes();
            cpuNanos -= THREADS.getCurrentThreadCpuTime();
            for (int i = 0; i < CORES; i++) {
                nodes.get(i).work();
            }
            cpuNanos += THREADS.getCurrentThreadCpuTime();
            allocatedBytes += THREADS.getCurrentThreadAllocatedBytes();
            sentBytes += underWay.stream()
                    .mapToLong(one -> ((byte[]) one.message).length)
                    .sum();
        }
        return new Result((long) millis * requestsPerStep, admitted, onCredit, cpuNanos, allocatedBytes, sentBytes);
    }

    private void deliver() {
        underWay.forEach(one -> one.to.inbox.add(one.message));
        underWay.clear();
    }

    /** The last edge node crashes, and stays a member. */
    public void crashEdge() {
        nodes.removeLast();
    }

    public List<LimitNode> cores() {
        return nodes.subList(0, CORES).stream().map(node -> node.limits).toList();
    }

    private List<Node> edges() {
        return nodes.subList(CORES, nodes.size());
    }

    private Node host(int partition) {
        return nodes.get(partition / BucketKey.GROUP_SIZE % CORES);
    }

    private static final class Link {
        final Node to;
        final BatchWriter batch;
        boolean pending;

        Link(Node to, BatchWriter batch) {
            this.to = to;
            this.batch = batch;
        }
    }

    /** Does what the limit agent does: each batch is a step of its own. */
    private final class Node implements LimitNode.Network {
        final String name;
        final NodeLeases leases;
        final LimitNode limits;
        final LimitCellTable table;
        final Queue<Object> inbox = new ArrayDeque<>();
        final Map<String, Link> links = new HashMap<>();
        final List<Link> pending = new ArrayList<>();
        final Map<LimitCell, Integer> waiting = new HashMap<>();
        boolean called = true;
        long tickNanos = Long.MAX_VALUE;

        Node(String name, LimitSpec limit) {
            this.name = name;
            this.leases = new NodeLeases(name, LimitTimes.DEFAULT, () -> called = true);
            this.limits = new LimitNode(leases, this, new KeyCapacity(Long.MAX_VALUE), this::decide, now);
            this.table = leases.table(limit);
        }

        void request(byte[] key) {
            if (table.admitOnCredit(key, 0, key.length, now) >= 0) {
                admitted++;
                onCredit++;
                return;
            }
            LimitCell cell = Objects.requireNonNull(leases.cell(table, key, now));
            waiting.merge(cell, 1, Integer::sum);
            leases.await(cell, 1);
            decide(cell);
            called = true;
        }

        private void decide(LimitCell cell) {
            while (waiting.containsKey(cell)) {
                long admission = cell.admit(now);
                if (admission == LimitCell.WAIT) {
                    leases.await(cell, 0);
                    return;
                }
                admitted += admission >= 0 ? 1 : 0;
                leases.decided(cell, 1);
                waiting.computeIfPresent(cell, (_, count) -> count == 1 ? null : count - 1);
            }
        }

        void work() {
            for (Object message = inbox.poll(); message != null; message = inbox.poll()) {
                if (message instanceof Routed routed) {
                    limits.receiveRouted(routed.member, routed.message, now);
                } else {
                    BatchReader batch = new BatchReader((byte[]) message);
                    while (batch.hasNext()) {
                        limits.receive(batch.sender(), batch.next(), now);
                    }
                }
                endStep();
            }
            if (now >= tickNanos) {
                tickNanos = Long.MAX_VALUE;
                limits.tick(now);
                endStep();
            } else if (called) {
                endStep();
            }
        }

        private void endStep() {
            called = false;
            limits.send(now);
            for (Link link : pending) {
                link.pending = false;
                underWay.add(new Sent(link.to, link.batch.finish()));
            }
            pending.clear();
            long delay = limits.nextTick(now);
            tickNanos = delay == LimitNode.NEVER ? tickNanos : Math.min(tickNanos, now + delay);
        }

        @Override
        public void send(String member, MemberMessage message) {
            Link link = links.get(member);
            if (link == null) {
                link = new Link(Objects.requireNonNull(byName.get(member)), new BatchWriter(name));
                links.put(member, link);
            }
            link.batch.add(message);
            if (!link.pending) {
                link.pending = true;
                pending.add(link);
            }
        }

        @Override
        public void route(int partition, LeaseMessage message) {
            underWay.add(new Sent(host(partition), new Routed(name, message)));
        }

        @Override
        public void start(int partition) {
            throw new AssertionError("partition " + partition + " has lost its owner");
        }
    }
}
