package io.weir.node.balancing;

import io.weir.config.model.Upstream.Balance;
import io.weir.node.dataplane.loop.LoopCounters;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.testkit.TestUpstream;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three nodes with the real picker and counters, in simulated time. Requests arrive at random, whatever the responses do. */
final class BalancingSimulation {
    private static final int NODES = 3;
    private static final int WORKERS = 8;
    private static final long GOSSIP_NANOS = 200_000_000;
    private static final long WARM_UP_NANOS = 5_000_000_000L;

    /**
     * Has {@link #WORKERS} workers and an unbounded queue.
     *
     * @param serviceMillis the mean of a log-normal distribution; 0: it returns 500 at once
     * @param delayMillis on the network
     */
    record Server(double serviceMillis, double delayMillis) {}

    /** After the first 5 s. */
    record Result(double p95Millis, double errorShare) {}

    private record Node(UpstreamPlan upstream, BalancingPicker picker, LoopCounters counters) {}

    private record Response(long start, long end, Node node, EndpointPlan endpoint, Outcome outcome) {}

    private final SplittableRandom random = new SplittableRandom(Seeds.orReplayed(1));
    private final List<Server> servers;
    private final List<Node> nodes;
    private final long[][] workerFreeAt;
    private final Scheduler scheduler = new Scheduler();

    BalancingSimulation(Balance balance, List<Server> servers) {
        this.servers = servers;
        workerFreeAt = new long[servers.size()][WORKERS];
        int[] weights = servers.stream().mapToInt(_ -> 1).toArray();
        nodes = IntStream.range(0, NODES)
                .mapToObj(i -> new Node(
                        TestUpstream.weights(weights).balance(balance).plan(),
                        new BalancingPicker(new NoCookies(), "", i, scheduler::now),
                        new LoopCounters(_ -> {})))
                .toList();
    }

    /** In requests a second. */
    static double capacity(List<Server> servers) {
        return servers.stream()
                .mapToDouble(server -> WORKERS * 1000 / server.serviceMillis)
                .sum();
    }

    Result run(double requestsPerSecond, int measuredRequests) {
        long[] latencies = new long[measuredRequests];
        int errors = 0;
        long nextGossip = 0;
        for (int measured = 0; measured < measuredRequests; ) {
            long now = scheduler.now() + (long) (random.nextExponential() * 1e9 / requestsPerSecond);
            scheduler.runUntil(now);
            if (now >= nextGossip) {
                nextGossip += GOSSIP_NANOS;
                gossip();
            }
            Response response = send(nodes.get(random.nextInt(NODES)));
            scheduler.after(response.end - now, () -> receive(response));
            if (now > WARM_UP_NANOS) {
                latencies[measured++] = response.end - now;
                errors += response.outcome == Outcome.SUCCESS ? 0 : 1;
            }
        }
        Arrays.sort(latencies);
        return new Result(latencies[measuredRequests * 95 / 100] / 1e6, (double) errors / measuredRequests);
    }

    private static void receive(Response done) {
        done.node.counters.record(
                done.node.upstream, done.endpoint, null, done.outcome, done.end - done.start, done.end);
        done.node.counters.ended(done.endpoint.status());
    }

    private Response send(Node node) {
        long now = scheduler.now();
        // Keys follow Zipf's law: the first of 10,000 has 7.5% of the requests.
        int key = (int) Math.pow(10_000, random.nextDouble());
        EndpointPlan endpoint = Objects.requireNonNull(node.picker.pickFor(
                node.upstream, new byte[] {10, 0, (byte) (key >> 8), (byte) key}, node.counters, 0, random.nextInt()));
        node.counters.begun(node.upstream, endpoint.status());
        Server server = servers.get(TestUpstream.index(endpoint.status()));
        long[] workers = workerFreeAt[TestUpstream.index(endpoint.status())];
        Arrays.sort(workers);
        workers[0] = Math.max(now, workers[0])
                + (long) (1e6 * server.serviceMillis * Math.exp(random.nextGaussian() / 2 - 0.125));
        Outcome outcome = server.serviceMillis == 0 ? Outcome.ERROR : Outcome.SUCCESS;
        return new Response(now, workers[0] + (long) (1e6 * server.delayMillis), node, endpoint, outcome);
    }

    private void gossip() {
        int[][] lasting = new int[NODES][servers.size()];
        int[] all = new int[servers.size()];
        for (int node = 0; node < NODES; node++) {
            List<EndpointObservation> seen = new ArrayList<>();
            nodes.get(node).counters.collect(seen);
            for (EndpointObservation one : seen) {
                lasting[node][TestUpstream.index(one.endpoint())] = one.lasting();
                all[TestUpstream.index(one.endpoint())] += one.lasting();
            }
        }
        for (int node = 0; node < NODES; node++) {
            for (int i = 0; i < all.length; i++) {
                nodes.get(node).upstream.endpoints()[i].status().setRemoteInFlight(all[i] - lasting[node][i]);
            }
        }
    }

    private static final class NoCookies implements CookieSigner {
        @Override
        public String sign(String upstream, String endpoint) {
            return "";
        }

        @Override
        public @Nullable String verify(String upstream, String value) {
            return null;
        }
    }
}
