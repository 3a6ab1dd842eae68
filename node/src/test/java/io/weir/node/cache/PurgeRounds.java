package io.weir.node.cache;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cache.PurgePromises.State;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.VersionedOrigin;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * In each round some resources change at the origin and are purged at some node, while clients read them at all nodes. Now and
 * then, when all are well, one of the nodes is killed or asked to end, and started again.
 */
final class PurgeRounds {
    /** Purged again and again. */
    static final int OFTEN = 12;

    /** Purged once, while a node is away that has them on its disk. */
    static final int ONCE = 60;

    private static final int NODES = 3;
    private static final int MAX_PEACE = 12;

    private final NodeCluster cluster;
    private final VersionedOrigin origin;
    private final Random random;
    private final PurgePromises promises = new PurgePromises(NODES, OFTEN + ONCE);
    private CompletableFuture<Void> restart = CompletableFuture.completedFuture(null);
    private int peace;
    private int restarts;
    private int version;
    private int everywhere;
    private int partly;

    PurgeRounds(NodeCluster cluster, VersionedOrigin origin, long seed) {
        this.cluster = cluster;
        this.origin = origin;
        this.random = new Random(seed);
        this.peace = random.nextInt(MAX_PEACE);
    }

    /** What was wrong: the first of it, and what came at the same time. */
    List<String> run(int rounds) {
        try (PurgeReaders readers = new PurgeReaders(cluster, NODES, origin, promises)) {
            readers.lookAtAll();
            int round = 0;
            while (round < rounds && readers.complaints().isEmpty()) {
                disturb();
                // What is purged with everything else is not looked for on a disk again: that comes last.
                purgeSome(++round * 4 > rounds * 3);
                readers.lookAround(random);
            }
            restart.join();
            readers.lookAtAll();
            List<String> complaints = new ArrayList<>(readers.complaints());
            IntStream.range(0, NODES)
                    .filter(node -> readers.hits(node) == 0)
                    .forEach(node -> complaints.add("node " + node + " had nothing in its store, ever"));
            System.out.println(
                    "purges under load: " + round + " rounds, " + everywhere + " purges everywhere, " + partly
                            + " but for a node, " + restarts + " restarts, " + readers + ", " + origin.asked()
                            + " from the origin, " + origin.confirmed() + " of them confirmed, "
                            + (complaints.isEmpty() ? fromDisk() + " from disk" : complaints));
            return complaints;
        }
    }

    /** Since each node's last start. */
    private long fromDisk() {
        return IntStream.range(0, NODES)
                .mapToLong(node -> json(cluster.get(node, "/v1/cache"))
                        .at("/caches/0/disk/found")
                        .asLong())
                .sum();
    }

    /** One node at a time: two of three are a majority, and know what was purged. */
    private void disturb() {
        if (restart.isCompletedExceptionally()) {
            restart.join();
        }
        if (!restart.isDone()) {
            return;
        }
        if (peace-- <= 0) {
            int node = random.nextInt(NODES);
            boolean killed = random.nextInt(3) > 0;
            peace = random.nextInt(MAX_PEACE);
            restart(node, killed ? cluster.node(node)::kill : cluster.node(node)::terminate);
        }
    }

    private void restart(int node, Runnable end) {
        int once = OFTEN + restarts++ % ONCE;
        promises.is(node, State.ENDING);
        restart = CompletableFuture.runAsync(() -> {
            end.run();
            promises.is(node, State.GONE);
            purge((node + 1) % NODES, "url=" + coded(origin.path(once)), resource -> resource == once);
            promises.is(node, State.STARTING);
            cluster.startAgain(node);
            promises.is(node, State.WELL);
        });
    }

    private void purgeSome(boolean all) {
        int node = someNodeThatIsWell();
        int one = random.nextInt(OFTEN);
        String path = origin.path(one);
        String tag = origin.tag(one);
        String prefix = path.substring(0, path.lastIndexOf('/') + 1);
        switch (random.nextInt(all ? 4 : 3)) {
            case 0 -> purge(node, "url=" + coded(path), resource -> resource == one);
            case 1 ->
                purge(
                        node,
                        "prefix=" + coded(prefix),
                        resource -> origin.path(resource).startsWith(prefix));
            case 2 -> purge(node, "tag=" + tag, resource -> origin.tag(resource).equals(tag));
            default -> purge(node, "all=true", _ -> true);
        }
    }

    private static String coded(String path) {
        return URLEncoder.encode("http://example.com" + path, StandardCharsets.UTF_8);
    }

    private synchronized void purge(int node, String query, IntPredicate meant) {
        int now = ++version;
        List<Integer> resources =
                IntStream.range(0, OFTEN + ONCE).filter(meant).boxed().toList();
        resources.forEach(resource -> origin.change(resource, now));
        try {
            HttpResponse<String> response = cluster.delete(node, "/v1/cache?" + query);
            assertThat(response.statusCode()).as(query + ": " + response.body()).isIn(200, 202);
            List<Integer> missing = missing(response.body());
            assertThat(missing.isEmpty()).as(response.body()).isEqualTo(response.statusCode() == 200);
            promises.purged(resources, now, missing);
            everywhere += missing.isEmpty() ? 1 : 0;
            partly += missing.isEmpty() ? 0 : 1;
        } catch (UncheckedIOException e) {
            // Nothing was promised by a node that ends.
            if (promises.state(node) == State.WELL && cluster.isReady(node)) {
                throw e;
            }
        }
    }

    private int someNodeThatIsWell() {
        int[] well = IntStream.range(0, NODES)
                .filter(node -> promises.state(node) == State.WELL)
                .toArray();
        return well[random.nextInt(well.length)];
    }

    private static List<Integer> missing(String body) {
        List<Integer> nodes = new ArrayList<>();
        json(body)
                .path("missing")
                .forEach(name -> nodes.add(Integer.parseInt(name.asString().substring("node-".length()))));
        return nodes;
    }
}
