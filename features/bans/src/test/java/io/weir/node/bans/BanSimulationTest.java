package io.weir.node.bans;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanKey;
import io.weir.node.bans.decide.BanTerms;
import io.weir.node.bans.decide.Prefix;
import io.weir.node.bans.decide.StrikeCounts;
import io.weir.node.support.RecordTexts;
import io.weir.node.testkit.DocumentedMetrics;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BanSimulationTest {
    private static final long HOUR = 3_600_000;
    private static final BanTerms TERMS = new BanTerms(20, 60_000, HOUR, 3 * HOUR, 24 * HOUR, false);
    private static final BanTerms AT_ONCE = new BanTerms(1, 60_000, HOUR, HOUR, HOUR, false);
    private static final BanKey SCANNER = address(-1);

    private static BanKey address(int number) {
        return BanKey.of("p", new Prefix(true, (long) number << 32, 32));
    }

    private static SimulatedBans cluster(long seed) {
        SimulatedBans cluster = new SimulatedBans(seed);
        Stream.of("a", "b", "c", "edge").forEach(cluster::start);
        return cluster;
    }

    private static void strike(SimulatedBans cluster, int times) {
        List<Bans> nodes = List.copyOf(cluster.nodes.values());
        for (int i = 0; i < times; i++) {
            nodes.get(i % nodes.size()).strike(SCANNER, TERMS, "404", List.of());
        }
        cluster.run(1_000);
    }

    @Test
    void bansOnceAtTheStatedCountWithinASecondAlthoughANodeFails() {
        Seeds.ofCommit(Scale.of(100, 2_000)).forEach(seed -> {
            Random random = new Random(seed);
            SimulatedBans cluster = cluster(seed);
            BanKey key = address(random.nextInt());
            int failsBefore = random.nextInt(TERMS.after());
            for (int strike = 0; strike < TERMS.after(); strike++) {
                if (strike == failsBefore) {
                    cluster.run(100);
                    String victim = List.of("a", "b", "c").get(random.nextInt(3));
                    cluster.kill(victim, random.nextBoolean());
                    if (random.nextBoolean()) {
                        cluster.start(victim);
                    }
                }
                cluster.run(strike == TERMS.after() - 1 ? 2_000 : random.nextInt(100));
                assertThat(cluster.log).isEmpty();
                List.copyOf(cluster.nodes.values())
                        .get(random.nextInt(cluster.nodes.size()))
                        .strike(key, TERMS, "404", List.of());
            }
            cluster.run(1_000);
            assertThat(cluster.audited).hasSize(1);
            assertThat(cluster.writes).isOne();
            assertThat(cluster.nodes.values())
                    .allSatisfy(node -> assertThat(node.table().all()).isEqualTo(cluster.audited));
        });
    }

    @Test
    void theManualListsTheMetrics() throws IOException {
        DocumentedMetrics.assertListed(
                "weir_bans", metrics -> cluster(1).node("a").registerMetrics(metrics, () -> GatewayConfig.EMPTY));
    }

    @Test
    void theWindowSlides() {
        SimulatedBans cluster = cluster(1);
        strike(cluster, 10);
        cluster.run(40_000);
        strike(cluster, 9);
        cluster.run(20_000);
        strike(cluster, 10);
        assertThat(cluster.log).isEmpty();
        strike(cluster, 1);
        assertThat(cluster.log).hasSize(1);
    }

    @Test
    void bansGrowUntilTheyAreForgotten() {
        SimulatedBans cluster = cluster(1);
        for (long pause : new long[] {HOUR, 2 * HOUR, 3 * HOUR, 27 * HOUR, 0}) {
            strike(cluster, 20);
            strike(cluster, 20); // during the ban
            cluster.run(pause);
        }
        assertThat(cluster.audited)
                .map(ban -> (ban.until() - ban.since()) / HOUR)
                .containsExactly(1L, 2L, 3L, 3L, 1L);
        Bans node = cluster.node("a");
        assertThat(node.forgotten(Instant.ofEpochMilli(node.now() + 24 * HOUR))).isEmpty();
        assertThat(node.forgotten(Instant.ofEpochMilli(node.now() + 25 * HOUR))).containsExactly(SCANNER.id());
    }

    @Test
    void countsAnewAfterALift() {
        SimulatedBans cluster = cluster(1);
        strike(cluster, 30);
        cluster.node("edge").store().put(Map.of(SCANNER.id(), ""));
        strike(cluster, 19);
        assertThat(cluster.log).isEmpty();
        strike(cluster, 1);
        assertThat(cluster.audited).map(Ban::times).containsExactly(1, 1);
    }

    @Test
    void aBanWithoutAMajorityBeginsWithTheNextStrike() {
        SimulatedBans cluster = cluster(1);
        cluster.majority = false;
        strike(cluster, 20);
        assertThat(cluster.nodes.values().stream().flatMap(node -> node.warning().stream()))
                .contains("postpones bans, because the log has not confirmed them");
        cluster.majority = true;
        strike(cluster, 1);
        assertThat(cluster.log).hasSize(1);
        cluster.run(60_000);
        assertThat(cluster.nodes.values().stream().flatMap(node -> node.warning().stream()))
                .isEmpty();
        cluster.run(180_000);
        assertThat(cluster.isIdle()).isTrue();
    }

    @Test
    void hasNoTimerWithoutStrikes() {
        SimulatedBans cluster = cluster(1);
        assertThat(cluster.isIdle()).isTrue();
        strike(cluster, 5);
        assertThat(cluster.isIdle()).isFalse();
        cluster.run(180_000);
        assertThat(cluster.isIdle()).isTrue();
    }

    @Test
    void manyAddressesExceedNeitherTheRateOfWritesNorTheNumberOfBans() {
        SimulatedBans cluster = new SimulatedBans(1);
        Bans node = cluster.start("a");
        Ban manual = new Ban(
                SCANNER, node.now(), node.now() + HOUR / 2, node.now() + HOUR, 1, "", "admin", false, List.of());
        node.store().put(Map.of(SCANNER.id(), RecordTexts.encode(manual)));
        int seconds = 1_050;
        for (int second = 0; second < seconds; second++) {
            for (int i = 0; i < 40; i++) {
                node.strike(address(second * 40 + i), AT_ONCE, "404", List.of());
            }
            cluster.run(1_000);
        }
        assertThat(cluster.audited.size()).isBetween(seconds * 20, seconds * 20 + BanWriter.WRITES.burst());
        assertThat(cluster.log.size()).isBetween(BanWriter.MAX_BANS - 300, BanWriter.MAX_BANS);
        assertThat(node.table().get(SCANNER.id())).isEqualTo(manual);
        assertThat(node.table().get(address(0).id())).isNull();
        assertThat(node.warning()).isPresent();
    }

    @Test
    void aFloodOnOnePolicyDoesNotDelayAnother() {
        SimulatedBans cluster = new SimulatedBans(1);
        Bans node = cluster.start("a");
        for (int i = 0; i < 2_000; i++) {
            node.strike(new BanKey("other", true, "c" + i, ""), AT_ONCE, "404", List.of());
        }
        strike(cluster, 20);
        assertThat(cluster.log).hasSize(BanWriter.WRITES.burst() + 1).containsKey(SCANNER.id());
    }

    @Test
    void aScannerIsCountedAmongAMillionOtherAddresses() {
        StrikeCounts counts = new StrikeCounts(100_000, 1_000_000);
        for (int i = 1; i <= 1_000_000; i++) {
            counts.add(Integer.toString(i), TERMS, 1, List.of(), 0, 0);
            if (i % 50_000 == 0) {
                assertThat(counts.add("scanner", TERMS, 1, List.of(), 0, 0)).isEqualTo(i == 1_000_000);
            }
        }
        assertThat(counts.keys()).isEqualTo(100_000);
    }
}
