package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService;
import io.weir.protocol.cluster.ConfigMark;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AppliedLogTest {
    private static final ConfigMark MARK = new ConfigMark(129, "b", 128, "a", 0, "ann");

    private static GatewayConfig routes(int count) {
        String routes = IntStream.range(0, count)
                .mapToObj(i -> "{name: r" + i + ", match: {path: /" + i + "}, respond: {body: x}}")
                .collect(Collectors.joining(","));
        return ConfigReader.read("weir: 1\nroutes: [" + routes + "]\n", "test").orThrow();
    }

    private static String line(long before, GatewayConfig from, GatewayConfig to) {
        return RevisionStaging.appliedLine(new ConfigService.Live(before, "a", new Configuration("", from)), MARK, to);
    }

    @Test
    void saysWhoChangedWhat() {
        assertThat(line(128, routes(1), routes(2))).isEqualTo("revision 129 is live (by ann): route r1: added");
        assertThat(line(128, routes(1), routes(1))).isEqualTo("revision 129 is live (by ann): no change");
    }

    @Test
    void staysShort() {
        assertThat(line(128, routes(0), routes(9))).endsWith("route r4: added; and 4 more");
    }

    @Test
    void afterAStartNothingIsNews() {
        assertThat(line(0, GatewayConfig.EMPTY, routes(9))).isEqualTo("revision 129 is live (by ann)");
    }
}
