package io.weir.node.health.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Upstream.Health;
import io.weir.protocol.cluster.HealthMessage.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutlierTableTest {
    private static final long SECOND = 1_000_000_000L;
    private static final HealthStatus DOWN = new HealthStatus(false, DrainMode.NO, List.of());

    private final OutlierTable table = new OutlierTable();
    private final Random random = new Random(1);
    private final Map<String, HealthStatus> checked = new TreeMap<>();
    private Health.Outliers settings = Health.Outliers.DEFAULT;
    private int panicPercent = 50;
    private int requestsPerSecond = 40;
    private long now;
    private long slowNanos = Long.MAX_VALUE;

    /**
     * One second of traffic. An endpoint is its percentage of errors, a latency such as {@code 200ms}, or {@code down}. Returns a
     * letter for each: in use (.), ejected (x), on trial (t), spared (s) or down (d).
     */
    private String second(String endpoints) {
        String[] all = endpoints.split(" +", -1);
        for (int i = 0; i < all.length; i++) {
            checked.put("e" + i, all[i].equals("down") ? DOWN : HealthStatus.HEALTHY);
        }
        table.configure(
                new Health(Optional.empty(), Health.Passive.DEFAULT, panicPercent, false, Optional.of(settings)),
                checked.keySet(),
                now);
        String before = letters();
        now += SECOND;
        for (int i = 0; i < all.length; i++) {
            int count = switch (before.charAt(i)) {
                case 'x', 'd' -> 0;
                case 't' -> requestsPerSecond / 10;
                default -> requestsPerSecond;
            };
            for (; count > 0; count--) {
                Sample sample = request(all[i]);
                table.add("e" + i, sample, now);
                table.addLocal("e" + i, sample, now);
            }
        }
        slowNanos = table.slowNanos(now);
        table.judge(now);
        return letters();
    }

    private Sample request(String endpoint) {
        boolean timed = endpoint.endsWith("ms");
        if (!timed && random.nextInt(100) < Integer.parseInt(endpoint)) {
            return new Sample(1, 1, 0, 0, 0);
        }
        double nanos =
                1e6 * (timed ? Integer.parseInt(endpoint.replace("ms", "")) : 10) * Math.exp(random.nextGaussian() / 2);
        return new Sample(1, 0, 1, nanos > slowNanos ? 1 : 0, Math.log(nanos));
    }

    private String letters() {
        StringBuilder letters = new StringBuilder();
        for (HealthStatus status :
                table.apply(checked, Set.copyOf(checked.keySet())).values()) {
            if (status.usable()) {
                letters.append(
                        status.has(HealthStatus.Reason.Kind.TRIAL)
                                ? 't'
                                : status.reasons().isEmpty() ? '.' : 's');
            } else {
                letters.append(status.isDown() ? 'd' : 'x');
            }
        }
        return letters.toString();
    }

    private String seconds(int count, String endpoints) {
        for (int i = 1; i < count; i++) {
            second(endpoints);
        }
        return second(endpoints);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "0 0 33 0 0,      ..x..",
        "0 50 0 50 0,     .x.x.",
        "30 30 90 30 30,  ..x..",
        "0 100,           .x",
        "0 0 200ms 0 0,   ..x..",
        "0 200ms,         .x",
        "0 0 22ms 0 0,    .....",
        "1ms 1ms 15ms,    ...",
        "0 0 0 0 0 90 100, .....xx",
        "down 0 0 100,    d..x",
        "down down 0 100, dd.s",
        "100,             .",
    })
    void ejectsWhatDoesWorseThanTheOthers(String endpoints, String expected) {
        assertThat(seconds(4, endpoints)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1 1 1 1 1", "10 10 10 10 10", "50 50 50 50 50", "100 100 100", "500ms 500ms 500ms", "0 2 0"})
    void ejectsNobodyForWhatAllEndpointsDo(String endpoints) {
        requestsPerSecond = 10;
        seconds(5, endpoints.replaceAll("\\w+", "0"));
        for (int i = 0; i < 1000; i++) {
            assertThat(second(endpoints)).matches("\\.+");
        }
    }

    @Test
    void findsAnOutlierAtOneRequestASecond() {
        requestsPerSecond = 1;
        assertThat(seconds(20, "0 0 0 100")).as("below min-requests").isEqualTo("....");
        assertThat(seconds(10, "0 0 0 100")).isEqualTo("...x");
    }

    @Test
    void ejectsLongerEachTimeAndLetsARecoveredEndpointReturn() {
        List<Integer> ejections = new ArrayList<>();
        StringBuilder history = new StringBuilder();
        for (int i = 0; i < 1000; i++) {
            history.append(second("0 0 100").charAt(2));
        }
        assertThat(history).as("never in full use").matches("(x+t+)+x*");
        for (String ejection : history.toString().split("t+", -1)) {
            ejections.add(ejection.length());
        }
        assertThat(ejections).startsWith(10, 20, 40, 80, 160, 300, 300);

        history.setLength(0);
        for (int i = 0; i < 620; i++) {
            history.append(second("0 0 0").charAt(2));
        }
        assertThat(history).matches("x+t{5,7}\\.+");
        assertThat(table.nanosUntilDue(now)).as("no timer").isEmpty();
        assertThat(seconds(3, "0 0 100")).isEqualTo("..x");
        assertThat(table.state("e2").ejections()).isEqualTo(1);
    }

    @Test
    void anEndpointReturnsWithoutTraffic() {
        assertThat(second("0 0 100")).isEqualTo("..x");
        requestsPerSecond = 0;
        assertThat(table.nanosUntilDue(now)).hasValue(10 * SECOND);
        assertThat(seconds(69, "0 0 100")).isEqualTo("..t");
        assertThat(second("0 0 100")).isEqualTo("...");
    }

    @Test
    void ejectsAtMostTheStatedShareAndTheWorstFirst() {
        Health.Outliers normal = settings;
        settings = new Health.Outliers(5, 3, 20, normal.ejection(), normal.maxEjection(), 20);
        assertThat(seconds(4, "0 60 100 0 0")).isEqualTo(".sx..");
    }

    @Test
    void anEjectionEndsWhenTheEndpointIsTheLastOne() {
        Health.Outliers normal = settings;
        settings = new Health.Outliers(5, 3, 20, normal.ejection(), normal.maxEjection(), 100);
        panicPercent = 0;
        assertThat(seconds(2, "0 0 100")).isEqualTo("..x");
        assertThat(second("down 0 100")).isEqualTo("d.x");
        assertThat(second("down down 100")).isEqualTo("dds");
    }
}
