package io.weir.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.health.decide.DrainMode;
import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthStatus.Reason;
import io.weir.node.health.decide.HealthStatus.Reason.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EndpointLogTest {
    private static final String KEY = "web/127.0.0.1:9201";
    private static final long SECOND = 1_000_000_000L;

    private final List<String> lines = new ArrayList<>();
    private final EndpointLog log = new EndpointLog(
            member -> "gateway-" + member, line -> lines.add("INFO " + line), line -> lines.add("WARN " + line));

    private static HealthStatus down(Reason... reasons) {
        return new HealthStatus(false, DrainMode.NO, List.of(reasons));
    }

    @Test
    void anEndpointThatGoesDownAndComesBackIsOneLineEach() {
        HealthStatus down = down(
                new Reason(Kind.DOWN, "2", "connection refused"), new Reason(Kind.DOWN, "1", "connection refused"));
        log.update(Map.of(KEY, HealthStatus.HEALTHY), 0);
        log.update(Map.of(KEY, down), 0);
        log.update(Map.of(KEY, down(new Reason(Kind.DOWN, "1", "timeout"))), SECOND);
        log.update(Map.of(KEY, HealthStatus.HEALTHY), 12 * SECOND);
        log.update(Map.of(KEY, HealthStatus.HEALTHY), 13 * SECOND);
        assertThat(lines)
                .containsExactly(
                        "WARN upstream web: 127.0.0.1:9201 is down: connection refused (seen by gateway-1, gateway-2)",
                        "INFO upstream web: 127.0.0.1:9201 is up again after 12 s");
    }

    @Test
    void followsAnOutlierThroughItsTrial() {
        HealthStatus trial = new HealthStatus(true, DrainMode.NO, List.of(new Reason(Kind.TRIAL, "", "33% errors")));
        for (HealthStatus status :
                List.of(down(new Reason(Kind.OUTLIER, "", "33% errors")), trial, trial, HealthStatus.HEALTHY)) {
            log.update(Map.of(KEY, status), 0);
        }
        assertThat(lines)
                .containsExactly(
                        "WARN upstream web: 127.0.0.1:9201 is an outlier: 33% errors",
                        "INFO upstream web: 127.0.0.1:9201 is on trial: a tenth of its weight, after 33% errors",
                        "INFO upstream web: 127.0.0.1:9201 is no longer on trial");
    }

    @Test
    void logsLessTrafficOnceAMinute() {
        for (int second = 0; second < 70; second++) {
            log.reduced(KEY, List.of("slow: " + second + " ms"), second * SECOND);
        }
        assertThat(lines)
                .containsExactly(
                        "INFO upstream web: 127.0.0.1:9201 gets less traffic: slow: 0 ms",
                        "INFO upstream web: 127.0.0.1:9201 gets less traffic: slow: 60 ms");
    }

    @Test
    void everyReasonNamesWhoObservedIt() {
        log.update(
                Map.of(KEY, down(new Reason(Kind.DOWN, "1", "timeout"), new Reason(Kind.DOWN, "2", "status 500"))), 0);
        assertThat(lines)
                .containsExactly("WARN upstream web: 127.0.0.1:9201 is down: status 500 (seen by gateway-2);"
                        + " timeout (seen by gateway-1)");
    }

    @Test
    void anEjectedEndpointIsAvoided() {
        log.update(Map.of(KEY, down(new Reason(Kind.EJECTED, "1", "consecutive failures in traffic"))), 0);
        assertThat(lines)
                .containsExactly(
                        "WARN upstream web: 127.0.0.1:9201 is temporarily ejected: consecutive failures in traffic (seen"
                                + " by gateway-1)");
    }

    @Test
    void anEndpointThatIsTakenOutOfTheConfigurationIsForgotten() {
        log.update(Map.of(KEY, down(new Reason(Kind.DOWN, "1", "timeout"))), 0);
        log.update(Map.of(), 0);
        log.update(Map.of(KEY, HealthStatus.HEALTHY), 0);
        assertThat(lines).hasSize(1);
    }
}
