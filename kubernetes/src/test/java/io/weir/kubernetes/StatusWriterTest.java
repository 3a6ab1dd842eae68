package io.weir.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.weir.kubernetes.translate.Event;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Translation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusWriterTest {
    @Test
    void anEventIsSentAgainWhileItHolds(@TempDir Path folder) throws Exception {
        BlockingQueue<String> names = new LinkedBlockingQueue<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/namespaces/shop/events", exchange -> {
            try (exchange) {
                names.add(ApiClient.JSON
                        .readTree(exchange.getRequestBody())
                        .at("/metadata/name")
                        .asText());
                exchange.sendResponseHeaders(201, 0);
                exchange.getResponseBody().write(new byte[] {'{', '}'});
            }
        });
        server.start();
        Path kubeconfig = Files.writeString(
                folder.resolve("kubeconfig"),
                """
            current-context: test
            contexts: [{ name: test, context: { cluster: test } }]
            clusters: [{ name: test, cluster: { server: "http://127.0.0.1:%d" } }]
            """
                        .formatted(server.getAddress().getPort()));
        ObjectStore store = new ObjectStore(() -> {});
        store.put(Kind.INGRESS, ApiClient.JSON.readTree("{\"metadata\": {\"namespace\": \"shop\", \"name\": \"a\"}}"));
        Event event = new Event(new ObjectKey(Kind.INGRESS, "shop", "a"), "PathClosed", "why");
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (ApiClient api = ApiClient.connect(Optional.of(kubeconfig))) {
            StatusWriter writer =
                    new StatusWriter(api, store, delay -> {}, Duration.ofMillis(20), InstantSource.system());
            writer.submit(
                    new Translation("", Map.of(), Set.of(), Set.of(), Map.of(), List.of(event), Map.of()), Map.of());
            var unused = thread.submit(() -> {
                writer.run();
                return writer;
            });

            Set<String> sent = new HashSet<>();
            while (sent.size() < 3) {
                sent.add(names.take());
            }
            assertThat(sent).allMatch(name -> name.startsWith("weir."));
        } finally {
            thread.shutdownNow();
            server.stop(0);
        }
    }
}
