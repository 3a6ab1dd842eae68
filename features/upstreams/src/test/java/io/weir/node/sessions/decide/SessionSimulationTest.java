package io.weir.node.sessions.decide;

import static io.weir.node.sessions.decide.SessionWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionWorld.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random requests and moves under random faults. The endpoints of a session are written {@code GENERATION/RANDOM}, and a move proposes the
 * next generation. So no two endpoints of one generation may ever be confirmed, and in the end all nodes have the last one.
 */
class SessionSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("weir.session-seeds", Boolean.getBoolean("weir.long") ? 500 : 20);

    private final Map<String, String> confirmed = new HashMap<>();
    private final Map<String, String> last = new HashMap<>();
    private final List<String> keys = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private int guesses;
    private int open;

    static LongStream seeds() {
        return LongStream.range(0, SEEDS);
    }

    private static SessionWorld world(long seed) {
        return new SessionWorld(seed, seed % 3 == 0 ? 5 : 3, (int) (seed % 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noSessionSplitsOrIsLost(long seed) {
        SessionWorld world = world(seed);
        world.loss = seed % 2 * 0.03;
        world.maxDelay = seed % 5 == 0 ? 50 * MS : MS;
        for (int round = 0; round < 5; round++) {
            load(world, 500);
            fault(world, true);
            load(world, 1_500);
        }
        settle(world);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneFaultMakesNoRequestGuess(long seed) {
        SessionWorld world = world(seed);
        for (int round = 0; round < 3; round++) {
            load(world, 500);
            fault(world, false);
            load(world, 1_500);
        }
        assertThat(guesses).as("after %s", faults).isZero();
        settle(world);
    }

    private void fault(SessionWorld world, boolean mayIsolate) {
        Node victim = world.any(world.members);
        Node other = world.any(
                world.members.stream().filter(node -> !node.equals(victim)).toList());
        int kind = world.random.nextInt(mayIsolate ? 8 : 5);
        faults.add(kind + " of " + victim.id + " and " + other.id + " at " + world.now / MS);
        switch (kind) {
            case 0 -> { // a crash, and a restart with an old file or none
                List<Assignment> file = world.random.nextBoolean() ? victim.file() : List.of();
                load(world, 300);
                victim.runs = false;
                load(world, 3_000);
                world.announce(500 * MS);
                load(world, 1_000);
                world.remove(victim);
                load(world, 1_000);
                world.start(victim.core, file);
            }
            case 1 -> { // a rolling update
                world.remove(victim);
                load(world, 1_000);
                world.start(victim.core, victim.file());
            }
            case 2 -> world.random.ints(6, 0, Assignment.GROUPS).forEach(world::place);
            case 3, 4 -> { // one link, in both directions or in one
                world.cuts.add(List.of(victim.id, other.id));
                if (kind == 3) {
                    world.cut(victim, other);
                }
                load(world, 3_000);
                world.announce(500 * MS);
                load(world, 2_000);
            }
            case 5 -> {
                victim.pausedUntil = world.now + 3_000 * MS;
                load(world, 3_000);
            }
            default -> { // a partition
                for (Node node : world.members) {
                    if (!node.equals(victim) && (kind == 6 || !node.equals(other))) {
                        world.cut(victim, node);
                        if (kind == 7) {
                            world.cut(other, node);
                        }
                    }
                }
                load(world, 2_500);
                world.announce(500 * MS);
                load(world, 2_000);
            }
        }
        world.cuts.clear();
        world.announce(500 * MS);
    }

    private void load(SessionWorld world, int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            int kind = keys.isEmpty() ? 0 : world.random.nextInt(10);
            String key = kind < 3
                    ? "k" + keys.size()
                    : keys.get(Math.max(0, keys.size() - 1 - world.random.nextInt(kind < 6 ? 5 : keys.size())));
            if (kind < 3) {
                keys.add(key);
            }
            for (int twice = 0; twice < 1 + world.random.nextInt(2); twice++) {
                request(world, key, kind == 5 || kind == 9);
            }
            world.run(10 * MS);
        }
    }

    private void request(SessionWorld world, String key, boolean moves) {
        // A node is ready when it has joined, and a paused one takes no requests.
        Node node = world.any(
                world.members.stream().filter(one -> one.runs && one.isReady()).toList());
        String lost = moves ? last.get(key) : null;
        open++;
        if (lost == null) {
            node.request(
                    key, "0/" + world.random.nextInt(1_000), (endpoint, outcome) -> onReply(key, endpoint, outcome));
        } else {
            String next = generation(lost) + 1 + "/" + world.random.nextInt(1_000);
            node.propose(key, next, lost, Basis.BALANCER, (endpoint, outcome) -> onReply(key, endpoint, outcome));
        }
    }

    private void onReply(String key, String endpoint, Outcome outcome) {
        open--;
        if (outcome != Outcome.FOUND) {
            guesses++;
            return;
        }
        assertThat(confirmed.computeIfAbsent(key + " " + generation(endpoint), _ -> endpoint))
                .as("%s after %s", key, faults)
                .isEqualTo(endpoint);
        last.merge(key, endpoint, (one, other) -> generation(one) > generation(other) ? one : other);
    }

    private static int generation(String endpoint) {
        return Integer.parseInt(endpoint.substring(0, endpoint.indexOf('/')));
    }

    private void settle(SessionWorld world) {
        world.loss = 0;
        world.run(5_000 * MS);
        int before = guesses;
        open = 0;
        Map<String, String> agreed = new HashMap<>();
        for (String key : keys) {
            for (Node node : world.members) {
                open++;
                node.request(key, "0/late", (endpoint, outcome) -> {
                    int known = generation(last.getOrDefault(key, "0/"));
                    onReply(key, endpoint, outcome);
                    assertThat(generation(endpoint))
                            .as("%s on %s after %s", key, node.id, faults)
                            .isGreaterThanOrEqualTo(known);
                    assertThat(agreed.computeIfAbsent(key, _ -> endpoint))
                            .as("%s on %s after %s", key, node.id, faults)
                            .isEqualTo(endpoint);
                });
            }
        }
        world.run(3_000 * MS);
        assertThat(List.of(open, guesses - before))
                .as("open requests and guesses after %s", faults)
                .containsOnly(0);
        for (Node core : world.cores()) {
            assertThat(core.tables.size())
                    .as("the copies of %s after %s", core.id, faults)
                    .isEqualTo(keys.size());
        }
    }
}
