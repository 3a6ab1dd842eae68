package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.AuthFakes;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.ExampleBackend;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code examples/oidc-login} does what its README shows, with the requests spread over three gateways. */
@Tag("process")
class OidcLoginExampleTest {
    private static final Path FOLDER = Repository.path("examples/oidc-login");

    private final SwitchedRevocations revocations = new SwitchedRevocations();

    private TestGateway gateway(ExampleBackend backend) throws IOException {
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        _ -> "example-secret".getBytes(StandardCharsets.UTF_8),
                        revocations,
                        ForkJoinPool.commonPool()),
                Files.readString(FOLDER.resolve("weir.yaml"))
                        .replace(":8080", ":0")
                        .replace(":9501", ":" + backend.port()));
    }

    private static String url(TestGateway gateway, String path) {
        return "http://127.0.0.1:" + gateway.address("public").getPort() + path;
    }

    @Test
    void logsInAndOut() throws IOException {
        try (ExampleBackend backend =
                        new ExampleBackend(FOLDER.resolve("Backend.java").toString(), "0");
                TestGateway one = gateway(backend);
                TestGateway two = gateway(backend);
                TestGateway three = gateway(backend)) {
            TestBrowser browser = new TestBrowser();
            for (TestGateway gateway : List.of(one, two, three)) {
                assertThat(browser.visit(url(gateway, "/orders")).body())
                        .isEqualTo("/orders for ann (ann@example.com) with Bearer token-of-ann\n");
            }
            assertThat(browser.hops()).as("one login serves all gateways").hasSize(1);
            assertThat(browser.script(url(two, "/admin/users")).statusCode()).isEqualTo(403);
            String cookie =
                    "Cookie: weir-session=" + browser.cookies().getFirst().value() + "\r\n";
            assertThat(browser.visit(url(one, "/logout")).body()).isEqualTo("logged out\n");
            try (WireClient client = three.client()) {
                assertThat(client.get("/orders", cookie).status()).isEqualTo(401);
            }
        }
    }
}
