package io.weir.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.weir.kubernetes.translate.Capacity;
import io.weir.kubernetes.translate.Event;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.LiveRoutes;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Translation;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

class StatusWriterTest {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ObjectStore store = new ObjectStore(Capacity.ofProcess(), () -> new LiveRoutes(""), _ -> {});
    private final ExecutorService thread = Executors.newSingleThreadExecutor();

    StatusWriterTest() throws IOException {}

    private ApiClient start(Path folder) throws IOException {
        server.start();
        Path kubeconfig = Files.writeString(
                folder.resolve("kubeconfig"), """
            current-context: test
            contexts: [{ name: test, context: { cluster: test } }]
            clusters: [{ name: test, cluster: { server: "http://127.0.0.1:%d" } }]
            """.formatted(server.getAddress().getPort()));
        return ApiClient.connect(Optional.of(kubeconfig));
    }

    @AfterEach
    void stop() {
        thread.shutdownNow();
        server.stop(0);
    }

    @Test
    void gatewaysComeBeforeTheRoutesOfAllNamespaces(@TempDir Path folder) throws Exception {
        BlockingQueue<String> written = new LinkedBlockingQueue<>();
        server.createContext("/apis", exchange -> {
            try (exchange) {
                written.add(DataFormat.JSON
                        .mapper()
                        .readTree(exchange.getRequestBody())
                        .at("/1/value/of")
                        .asString());
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(new byte[] {'{', '}'});
            }
        });
        Map<ObjectKey, String> statuses = new HashMap<>();
        Map.of(Kind.HTTP_ROUTE, "app", Kind.LISTENER_SET, "blog", Kind.GATEWAY, "infra")
                .forEach((kind, namespace) -> {
                    ObjectStore.Trimmed object = store.trim(
                            kind,
                            DataFormat.JSON
                                    .mapper()
                                    .valueToTree(Map.of("metadata", Map.of("namespace", namespace, "name", "a"))));
                    store.put(object);
                    statuses.put(object.key(), "{\"of\": \"" + kind.kind() + "\"}");
                });
        try (ApiClient api = start(folder)) {
            StatusWriter writer =
                    new StatusWriter(api, store, _ -> {}, StatusWriter.REPEAT_EVENTS, InstantSource.system());
            writer.submit(
                    new Translation("", Map.of(), Set.of(), Set.of(), statuses, List.of(), _ -> Optional.empty()),
                    store::get);
            var _ = thread.submit(() -> {
                writer.run();
                return writer;
            });

            assertThat(List.of(written.take(), written.take(), written.take()))
                    .containsExactly("Gateway", "ListenerSet", "HTTPRoute");
        }
    }

    @Test
    void anEventIsSentAgainWhileItHolds(@TempDir Path folder) throws Exception {
        BlockingQueue<String> names = new LinkedBlockingQueue<>();

        server.createContext("/api/v1/namespaces/shop/events", exchange -> {
            try (exchange) {
                names.add(DataFormat.JSON
                        .mapper()
                        .readTree(exchange.getRequestBody())
                        .at("/metadata/name")
                        .asString());
                exchange.sendResponseHeaders(201, 0);
                exchange.getResponseBody().write(new byte[] {'{', '}'});
            }
        });

        store.put(store.trim(Kind.INGRESS, (ObjectNode)
                DataFormat.JSON.mapper().readTree("{\"metadata\": {\"namespace\": \"shop\", \"name\": \"a\"}}")));
        Event event = new Event(new ObjectKey(Kind.INGRESS, "shop", "a"), "PathClosed", "why");

        try (ApiClient api = start(folder)) {
            StatusWriter writer = new StatusWriter(api, store, _ -> {}, Duration.ofMillis(20), InstantSource.system());
            writer.submit(
                    new Translation("", Map.of(), Set.of(), Set.of(), Map.of(), List.of(event), _ -> Optional.empty()),
                    store::get);
            var _ = thread.submit(() -> {
                writer.run();
                return writer;
            });

            Set<String> sent = new HashSet<>();
            while (sent.size() < 3) {
                sent.add(names.take());
            }
            assertThat(sent).allMatch(name -> name.startsWith("weir."));
        }
    }
}
