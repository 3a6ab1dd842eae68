package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the memory that the launcher gives it, and clients that want more than that at once. */
@Tag("process")
final class ProcessMemoryTest {
    private static final int CLIENTS = 64;
    private static final String LARGE = "x".repeat(4 << 20);

    private TestBackend backend;
    private ProcessCluster node;

    @BeforeEach
    void start(@TempDir Path folder) {
        backend = TestBackend.answering(request -> answer(request.target().startsWith("/large") ? LARGE : "small"));
        node = ProcessCluster.start(folder, 1, document());
    }

    @AfterEach
    void stop() {
        backend.close();
        if (node != null) {
            node.close();
        }
    }

    private String document() {
        return """
                weir: 1
                listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
                upstreams: [ { name: origin, endpoints: [ "%s" ], timeouts: { connect: 30s, response: 30s } } ]
                policies:
                  - { name: cache, cache: { memory: 256MiB, max-entry: 8MiB } }
                  - { name: whole, decompress: {} }
                routes:
                  - { name: bodies, match: { path: /bodies }, policies: [ whole ], to: origin }
                  - { name: all, match: { path: /** }, policies: [ cache ], to: origin }
                """.formatted(backend.address());
    }

    private static String answer(String body) {
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** What is to be stored is read on for clients that do not take it yet: 256 MiB in all. */
    @Test
    void largeAnswersForClientsThatDoNotReadYetLeaveRoomForOthers() {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", node.dataPort(0));
        List<WireClient> slow = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            slow.add(new WireClient(address, 4096).send("GET /large" + i + " HTTP/1.1\r\nHost: example.com\r\n\r\n"));
            try (WireClient other = new WireClient(address)) {
                assertThat(other.get("/small" + i).body()).isEqualTo("small");
            }
        }
        for (WireClient client : slow) {
            assertThat(client.answer().body()).hasSize(LARGE.length());
            client.close();
        }
        assertThat(node.node(0).output()).doesNotContain("OutOf");
    }

    /** A policy wants bodies as a whole, and 300 clients send all but the last byte of 1 MiB. */
    @Test
    void bodiesThatDoNotEndLeaveRoomForOthers() {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", node.dataPort(0));
        String begun = "POST /bodies HTTP/1.1\r\nHost: example.com\r\nContent-Encoding: gzip\r\nContent-Length: "
                + (1 << 20) + "\r\n\r\n" + "x".repeat((1 << 20) - 1);
        List<WireClient> slow = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            slow.add(begin(address, begun));
        }
        try (WireClient other = new WireClient(address)) {
            assertThat(other.get("/small").body()).isEqualTo("small");
        }
        slow.forEach(WireClient::close);
        assertThat(node.node(0).output()).doesNotContain("OutOf");
    }

    /** Who is refused may find the connection closed before everything is sent. */
    private static WireClient begin(InetSocketAddress address, String text) {
        WireClient client = new WireClient(address);
        try {
            return client.send(text);
        } catch (UncheckedIOException refused) {
            return client;
        }
    }
}
