package io.weir.node.bans;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.bans.decide.Ban;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class BanAfterFirewallTest {
    private static final String DOCUMENT = """
        weir: 1
        listeners: [{ name: public, address: "127.0.0.1:0" }]
        policies:
          - { name: attackers, ban: { after: 2, on: [waf] } }
          - name: firewall
            waf:
              mode: block
              workers: 1
              timeout: 1m
              rules:
                - SecRule ARGS:q "@streq odd" "id:1,phase:1,log,pass"
                - SecRule ARGS:q "@streq attack" "id:2,phase:1,deny"
        routes:
          - { name: form, match: { path: / }, policies: [firewall, attackers], respond: { body: ok } }
        """;

    @Test
    void countsWhatTheRulesDenyInEitherMode() {
        SimulatedBans cluster = new SimulatedBans(1);
        Bans bans = cluster.start("node");
        try (TestGateway gateway = TestGateway.start(ports -> ports.with(Bans.class, bans), DOCUMENT)) {
            UnaryOperator<String> problemOf = value -> {
                try (WireClient client = gateway.client()) {
                    String problem = client.get("/?q=" + value).problem();
                    gateway.awaitLoops();
                    cluster.run(1_000);
                    return problem;
                }
            };
            assertThat(Stream.of("odd", "odd", "attack").map(problemOf)).containsExactly("", "", "waf-denied");
            gateway.change(DOCUMENT.replace("block", "detect"));
            assertThat(Stream.of("attack", "plain").map(problemOf)).containsExactly("", "banned");
            assertThat(cluster.audited).map(Ban::reason).containsExactly("2 responses within 1m, last waf on form");
        }
    }
}
