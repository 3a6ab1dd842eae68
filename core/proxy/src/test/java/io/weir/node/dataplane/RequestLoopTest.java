package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that pass the same cluster several times. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class RequestLoopTest {
    private static final String BOTH_PROTOCOLS = "protocols: [http/1.1, h2c]";

    private final TestBackend backend = TestBackend.saying("end");

    @AfterEach
    void close() {
        backend.close();
    }

    private TestGateway node(String cluster) {
        TestGateway node = TestGateway.single(
                Documents.to(backend).listener(BOTH_PROTOCOLS).toString());
        node.plane().setCluster(cluster);
        return node;
    }

    private static String addressOf(TestGateway node) {
        return "127.0.0.1:" + node.address("public").getPort();
    }

    private static String forwardingTo(TestGateway next, String protocol) {
        return Documents.toAddresses(addressOf(next))
                .listener(BOTH_PROTOCOLS)
                .upstream("protocol: " + protocol)
                .toString();
    }

    private static WireMessage get(TestGateway node, String headers) {
        try (WireClient client = node.client()) {
            return client.get("/", headers);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http/1.1", "h2"})
    void aLoopOverTwoNodesEndsAtTheEleventhPass(String protocol) {
        try (TestGateway one = node("ours");
                TestGateway two = node("ours")) {
            one.change(forwardingTo(two, protocol));
            two.change(forwardingTo(one, protocol));

            WireMessage response = get(one, "");

            assertThat(response.status()).isEqualTo(508);
            assertThat(response.body()).contains("loop-detected");
            Await.until(
                    () -> "eleven passes",
                    () -> one.ended().size() == 6 && two.ended().size() == 5);
        }
    }

    @Test
    void onlyPassesOfTheOwnClusterCountInAnySpelling() {
        try (TestGateway ours = node("ours");
                TestGateway theirs = node("theirs")) {
            get(ours, "");
            String entry = backend.request().field("Via").orElseThrow();
            assertThat(entry).matches("1\\.1 weir-[0-9a-f]{8}");
            String nine = ("Via: " + entry + "\r\n").repeat(5) + "via: 1.1 weir, " + entry + "0, "
                    + (entry + " (Weir),1.0 cdn,").repeat(3) + entry.toUpperCase(Locale.ROOT) + "\r\n";
            String ten = nine + "VIA: " + entry + "\r\n";

            assertThat(get(ours, nine + "X-Via: " + entry + "\r\n").body()).isEqualTo("end");
            assertThat(get(ours, ten).status()).isEqualTo(508);
            assertThat(get(theirs, ten).body()).isEqualTo("end");
        }
    }

    @Test
    void aMirrorThatLeadsBackEndsToo() {
        try (TestGateway node = node("ours")) {
            node.change("""
                    weir: 1
                    listeners: [{ name: public, address: "127.0.0.1:0", %s }]
                    upstreams: [{ name: main, endpoints: ["%s"] }, { name: self, endpoints: ["%s"] }]
                    routes: [{ name: all, to: main, mirror: [{ to: self }] }]
                    """.formatted(BOTH_PROTOCOLS, backend.address(), addressOf(node)));

            assertThat(get(node, "").body()).isEqualTo("end");

            Await.until(() -> "eleven passes", () -> node.ended().size() == 11);
            assertThat(node.ended()).filteredOn(pass -> pass.status() == 508).hasSize(1);
        }
    }
}
