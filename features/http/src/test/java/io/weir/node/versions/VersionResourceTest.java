package io.weir.node.versions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestUsage;
import io.weir.node.versions.TrafficService.VersionCallers.Caller;
import io.weir.node.versions.TrafficService.VersionCallers.Kind;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class VersionResourceTest {
    private static final Instant NOON = Instant.parse("2026-11-25T12:00:00.5Z");

    private final FakeNode node = new FakeNode();
    private AdminClient admin;

    @BeforeEach
    void start() {
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void consumersAreCountedByTheStoredUsageAndNetworksByTheNodes(@TempDir Path folder) throws Exception {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        AtomicReference<Instant> clock = new AtomicReference<>(now.minus(Duration.ofDays(2)));
        node.usage = TestUsage.open(folder, new LocalCalls("node-1"), clock::get);
        for (Instant time : List.of(clock.get(), now.minus(Duration.ofHours(2)), now)) {
            clock.set(time);
            Stream.of("acme", "")
                    .map(consumer -> TestUsage.request("shop/v1", consumer, 200, 1))
                    .forEach(node.usage.forLoop());
            node.usage.handOver().toCompletableFuture().join();
        }
        TrafficService.Traffic traffic = new TrafficService.Traffic(
                List.of(
                        new TrafficService.NodeTraffic(
                                "node-1",
                                NOON,
                                true,
                                List.of(
                                        new Caller("shop/v1", Kind.CONSUMER, "acme", 1, 2, 3, NOON),
                                        new Caller(
                                                "shop/v1", Kind.NETWORK, "10.0.0.0/24", 1, 1, 1, NOON.plusSeconds(9)),
                                        new Caller("gone/v1", Kind.CONSUMER, "acme", 9, 9, 9, NOON))),
                        new TrafficService.NodeTraffic(
                                "node-2",
                                NOON,
                                false,
                                List.of(new Caller(
                                        "shop/v1", Kind.CONSUMER, "acme", 10, 20, 30, NOON.plusSeconds(60))))),
                List.of("node-3"));
        node.provide(TrafficService.class, () -> CompletableFuture.completedFuture(traffic));
        admin.close();
        admin = AdminClient.of(node);

        HttpResponse<String> response = admin.get("/v1/apis/shop/versions");

        node.usage.close();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonNode report = AdminClient.json(response);
        assertThat(report.path("revision").asInt()).isEqualTo(12);
        assertThat(report.path("missing").toString()).isEqualTo("[\"node-3\"]");
        assertThat(report.path("nodes").get(1).path("member").asBoolean()).isFalse();
        JsonNode old = report.path("versions").get(0);
        assertThat(old.path("name").asString()).isEqualTo("v1");
        assertThat(old.path("deprecated").asString()).isEqualTo("2026-06-01");
        assertThat(old.path("sunset").asString()).isEqualTo("2027-01-01");
        assertThat(old.path("requests").toString()).isEqualTo("{\"hour\":2,\"day\":4,\"total\":6}");
        assertThat(old.path("lastSeen").asString()).isEqualTo(now.toString());
        assertThat(old.path("callers").get(0).toString())
                .isEqualTo("{\"kind\":\"consumer\",\"name\":\"acme\",\"requests\":{\"hour\":1,\"day\":2,\"total\":3},"
                        + "\"lastSeen\":\"" + now + "\",\"nodes\":[\"node-1\",\"node-2\"]}");
        assertThat(old.path("callers").get(1).path("name").asString()).isEqualTo("10.0.0.0/24");
        JsonNode current = report.path("versions").get(1);
        assertThat(current.path("byDefault").asBoolean()).isTrue();
        assertThat(current.path("lastSeen").asString()).isEmpty();
        assertThat(current.path("callers")).isEmpty();
    }

    @Test
    void anApiThatIsNotThereIsToldSo() throws Exception {
        HttpResponse<String> response = admin.get("/v1/apis/nothing/versions");
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(AdminClient.json(response).path("field").asString()).isEqualTo("api");
    }
}
