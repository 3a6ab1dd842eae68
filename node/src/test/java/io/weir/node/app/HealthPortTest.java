package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.HostPort;
import io.weir.node.admin.NodeHealth;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.ReadyReport;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("wire")
class HealthPortTest {
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";

    private volatile boolean ready;
    private final NodeHealth health = new NodeHealth() {
        @Override
        public CompletionStage<ReadyReport> liveness() {
            return CompletableFuture.completedFuture(new ReadyReport(true, List.of(), false));
        }

        @Override
        public CompletionStage<ReadyReport> readiness() {
            return CompletableFuture.completedFuture(new ReadyReport(ready, List.of(), false));
        }
    };
    private final HealthPort port = new HealthPort(new HostPort("127.0.0.1", 0), health);

    HealthPortTest() throws IOException {}

    @AfterEach
    void close() {
        port.close();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /health/live HTTP/1.0, 200",
        "GET /health/live?from=lb HTTP/1.1|Host: 10.0.0.1:8181, 200",
        "HEAD /health/live HTTP/1.0, 200",
        "GET /health/ready HTTP/1.0, 503",
        "GET /v1/cluster HTTP/1.0, 404",
        "GET /metrics HTTP/1.0, 404",
        "PUT /health/live HTTP/1.0, 404",
        "PROXY TCP4 10.0.0.1 10.0.0.2 4711 8181|GET /health/live HTTP/1.0, 200",
        "PROXY UNKNOWN|GET /health/ready HTTP/1.0, 503",
        "PROXY TCP4 nowhere|GET /health/live HTTP/1.0, 400"
    })
    void servesOnlyTheTwoChecks(String lines, int status) throws IOException {
        String response = send(new byte[0], lines);

        assertThat(response).startsWith("HTTP/1.1 " + status);
        assertThat(response.endsWith("\r\n\r\n")).as("has no body").isEqualTo(lines.startsWith("HEAD"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"20000000", "2111000c0a0000010a00000212671ff5"})
    void acceptsABinaryProxyHeaderInPieces(String rest) throws IOException {
        ready = true;

        assertThat(send(HexFormat.of().parseHex(SIGNATURE + rest), "GET /health/ready HTTP/1.0"))
                .startsWith("HTTP/1.1 200 OK");
    }

    @Test
    void silentClientsDoNotKeepACheckOut() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < HealthPort.MAX_CONNECTIONS; i++) {
                silent.add(connect());
            }
            assertThat(send(new byte[0], "GET /health/live HTTP/1.0")).startsWith("HTTP/1.1 200");
            assertThat(silent.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void aPortInUseIsNamedWithItsSetting() {
        assertThatThrownBy(() -> new HealthPort(port.address(), health))
                .hasMessageContainingAll(port.address().toString(), "weir.health.address");
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(port.address().host(), port.address().port());
        socket.setSoTimeout(Await.MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** @param lines with a bar between them */
    private String send(byte[] first, String lines) throws IOException {
        try (Socket socket = connect()) {
            for (byte one : first) {
                socket.getOutputStream().write(one);
            }
            socket.getOutputStream().write((lines + "||").replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
