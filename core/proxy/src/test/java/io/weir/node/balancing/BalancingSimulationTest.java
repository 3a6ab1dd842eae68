package io.weir.node.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream.Balance;
import io.weir.node.balancing.BalancingSimulation.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the advice in {@code docs/reference/balancing.md}, and writes its figure to {@code target/balancing.svg}. */
final class BalancingSimulationTest {
    private static final int[] LOADS = {50, 60, 70, 80, 90, 95};
    private static final int MIN_MILLIS = 30;
    private static final int MAX_MILLIS = 600;
    private static final int WIDTH = 300;
    private static final int HEIGHT = 200;

    enum Strategy {
        ROUND_ROBIN("round-robin", "#777777", Balance.Kind.ROUND_ROBIN, 0),
        RANDOM("weighted-random", "#e69f00", Balance.Kind.WEIGHTED_RANDOM, 0),
        LEAST_REQUEST("least-request", "#0072b2", Balance.Kind.LEAST_REQUEST, 0),
        PEAK_EWMA("peak-ewma", "#d55e00", Balance.Kind.PEAK_EWMA, 0),
        HASH("hash", "#cc79a7", Balance.Kind.HASH, 0),
        BOUNDED_HASH("hash, max-load 125%", "#009e73", Balance.Kind.HASH, 125);

        final String label;
        final String colour;
        final Balance.Kind kind;
        final int maxLoad;

        Strategy(String label, String colour, Balance.Kind kind, int maxLoad) {
            this.label = label;
            this.colour = colour;
            this.kind = kind;
            this.maxLoad = maxLoad;
        }

        BalancingSimulation over(List<Server> servers) {
            Optional<RequestKey> key =
                    Optional.of(new RequestKey(RequestKey.Kind.ADDRESS, "")).filter(_ -> kind == Balance.Kind.HASH);
            return new BalancingSimulation(new Balance(kind, key, maxLoad, Duration.ZERO), servers);
        }

        double p95(List<Server> servers, int load) {
            return over(servers)
                    .run(BalancingSimulation.capacity(servers) * load / 100, 10_000)
                    .p95Millis();
        }
    }

    private static List<Server> servers(int count, Server usual, Server... others) {
        List<Server> all = new ArrayList<>(Collections.nCopies(count, usual));
        all.addAll(Arrays.asList(others));
        return all;
    }

    @ParameterizedTest
    @EnumSource(names = {"LEAST_REQUEST", "PEAK_EWMA", "BOUNDED_HASH"})
    void aServerThatFailsAtOnceGetsFewRequests(Strategy strategy) {
        assertThat(strategy.over(servers(3, new Server(50, 0), new Server(0, 1)))
                        .run(200, 2000)
                        .errorShare())
                .isLessThan(0.01);
    }

    @Test
    void peakEwmaAvoidsASlowServerAtLittleTraffic() {
        List<Server> servers = servers(4, new Server(10, 0), new Server(200, 0));
        assertThat(Strategy.PEAK_EWMA.over(servers).run(30, 3000).p95Millis()).isLessThan(30);
        assertThat(Strategy.LEAST_REQUEST.over(servers).run(30, 3000).p95Millis())
                .isGreaterThan(100);
    }

    @Test
    void strategiesThatLookAtLoadCopeWithUnequalServers() throws IOException {
        List<Server> weaker = servers(4, new Server(20, 0), new Server(25, 0), new Server(35, 0));
        List<Server> distant = servers(5, new Server(20, 0), new Server(20, 100));
        StringBuilder svg = new StringBuilder("""
                <svg xmlns="http://www.w3.org/2000/svg" width="760" height="310" font-family="sans-serif" font-size="12">
                <title>95th percentile of the latency by load, for each strategy</title>
                <rect width="760" height="310" fill="white"/>
                """);
        panel(svg, 65, "p95: two of six servers are weaker", weaker);
        panel(svg, 440, "p95: one of six servers is 100 ms away", distant);
        int x = 30;
        for (Strategy strategy : Strategy.values()) {
            svg.append("<path d='M%d 292h18' stroke='%s' stroke-width='3'/><text x='%d' y='296'>%s</text>%n"
                    .formatted(x, strategy.colour, x + 23, strategy.label));
            x += 45 + 6 * strategy.label.length();
        }
        Files.writeString(Files.createDirectories(Path.of("target")).resolve("balancing.svg"), svg + "</svg>\n");

        assertThat(Strategy.ROUND_ROBIN.p95(weaker, 70)).isGreaterThan(MAX_MILLIS);
        assertThat(Strategy.HASH.p95(weaker, 80)).isGreaterThan(MAX_MILLIS);
        for (Strategy strategy : List.of(Strategy.LEAST_REQUEST, Strategy.PEAK_EWMA, Strategy.BOUNDED_HASH)) {
            assertThat(strategy.p95(weaker, 90)).as(strategy.label).isLessThan(90);
        }
        assertThat(Strategy.PEAK_EWMA.p95(distant, 50)).isLessThan(Strategy.ROUND_ROBIN.p95(distant, 50) / 2);
    }

    private static void panel(StringBuilder svg, int left, String title, List<Server> servers) {
        svg.append("<text x='%d' y='20' font-weight='bold'>%s</text>%n".formatted(left, title));
        svg.append("<text x='%d' y='268' text-anchor='middle'>load, as a share of the total capacity</text>%n"
                .formatted(left + WIDTH / 2));
        for (int millis : new int[] {MIN_MILLIS, 50, 100, 200, 400, MAX_MILLIS}) {
            svg.append("<path d='M%d %.0fh%d' stroke='#ddd'/><text x='%d' y='%.0f' text-anchor='end'>%d ms</text>%n"
                    .formatted(left, 32 + y(millis), WIDTH, left - 6, 36 + y(millis), millis));
        }
        for (int load : LOADS) {
            svg.append("<text x='%d' y='250' text-anchor='middle'>%d%%</text>%n".formatted(left + x(load), load));
        }
        svg.append("<svg x='%d' y='32' width='%d' height='%d' fill='none' stroke-width='2'>%n"
                .formatted(left, WIDTH, HEIGHT));
        for (Strategy strategy : Strategy.values()) {
            StringBuilder points = new StringBuilder();
            double p95 = 0;
            for (int i = 0; i < LOADS.length && p95 < MAX_MILLIS; i++) {
                p95 = strategy.p95(servers, LOADS[i]);
                points.append(x(LOADS[i]))
                        .append(',')
                        .append(Math.round(y(p95)))
                        .append(' ');
            }
            svg.append("<polyline stroke='%s' points='%s'/>%n"
                    .formatted(strategy.colour, points.toString().strip()));
        }
        svg.append("</svg>\n");
    }

    private static int x(int load) {
        return (load - 50) * WIDTH / 45;
    }

    private static double y(double millis) {
        return HEIGHT * Math.log(MAX_MILLIS / millis) / Math.log((double) MAX_MILLIS / MIN_MILLIS);
    }
}
