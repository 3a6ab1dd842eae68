package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Chromium;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Chromium loads a page, its script and an echo over HTTP/3 from each node. */
final class Http3Scenario {
    private static final String CONFIGURATION = """
        weir: 1
        certificates: [{ name: own, chain: "file:%1$s/own.pem", key: "file:%1$s/own.key" }]
        listeners:
          - { name: public, address: "127.0.0.1:@PORT@" }
          - { name: secure, address: "127.0.0.1:@TLS@", tls: { certificates: [own], protocols: [h3, h2, http/1.1] } }
        upstreams: [{ name: site, endpoints: ["%2$s"] }]
        routes:
          - { name: site, match: { path: "/**" }, to: site }
          - { name: closed, match: { path: /closed }, respond: { status: 401 } }
        """;

    private static final String SCRIPT = """
        (async () => {
          const text = await (await fetch('/echo', { method: 'POST', body: 'x'.repeat(300000) })).text();
          const early = await fetch('/closed', { method: 'POST', body: new Blob([new Uint8Array(30e6)]) });
          const protocol = performance.getEntriesByType('navigation')[0].nextHopProtocol;
          document.body.innerText = `page over ${protocol}, echo of ${text.length}, early ${early.status}`;
        })();
        """;

    void run(NodeCluster cluster, Path folder) throws IOException {
        TestCertificate own = TestCa.root("root")
                .leaf("localhost")
                .addresses("127.0.0.1")
                .issue()
                .write(folder, "own");
        // Chromium follows Alt-Svc only to certificates of public CAs, unless the origin is named.
        List<String> flags = List.of(
                "--origin-to-force-quic-on="
                        + IntStream.range(0, 3)
                                .mapToObj(node -> "127.0.0.1:" + cluster.tlsPort(node))
                                .collect(Collectors.joining(",")),
                "--ignore-certificate-errors-spki-list="
                        + Base64.getEncoder()
                                .encodeToString(
                                        Sha256.of(own.leaf().getPublicKey().getEncoded())));
        try (TestBackend site = TestBackend.answering(Http3Scenario::respond);
                Chromium browser = new Chromium(folder, flags)) {
            cluster.configure(CONFIGURATION.formatted(folder, site.address()));

            for (int node = 0; node < 3; node++) {
                browser.open(URI.create("https://127.0.0.1:" + cluster.tlsPort(node) + "/"));

                browser.awaitText("page over h3, echo of 300000, early 401");
                int asked = node;
                Await.until(
                        () -> "the connection in the metrics",
                        () -> cluster.get(asked, "/metrics").contains("weir_http3_connections_opened_total 1"));
            }
            assertThat(site.requests())
                    .allMatch(request -> String.join(",", request.values("via")).matches("3\\.0 weir-[0-9a-f]{8}"));
            assertThat(cluster.get(0, "/v1/diagnostics")).contains("HTTP/3 is served");
        }
    }

    private static String respond(WireMessage request) {
        return switch (request.target()) {
            case "/" ->
                TestBackend.ok("<!doctype html><body><script src=/script></script>")
                        .replaceFirst("\r\n", "\r\nContent-Type: text/html\r\n");
            case "/script" -> TestBackend.ok(SCRIPT);
            default -> TestBackend.ok(request.body());
        };
    }
}
