package io.weir.node.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.TestKey;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored consumers on a core node and an edge node, whose tables are small enough to reach their files. */
@Tag("cluster")
class ConsumersEndToEndTest {
    private static final int CORE = 0;
    private static final int EDGE = 1;
    private static final TestKey ISSUER = TestKey.of("ES256", "k");
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies:
              - name: login
                authenticate:
                  any-of:
                    - api-key: { header: X-Key }
                    - basic: {}
                    - jwt: { issuer: "https://id", audience: weir, jwks: "file:@KEYS@" }
                  failure-limit: off
              - { name: seats, authorize: { cel: "consumer.metadata.seats > 2 && consumer.external_id == 'cus_1'" } }
              - { name: show, rewrite: { response: { headers: { set: { X-Who: "{consumer.name} {consumer.plan|-} {consumer.metadata.tier|-}" } } } } }
              - name: plan
                rate-limit: { key: consumer, quota: { requests: 100000, per: year }, plans: [{ name: trial, quota: { requests: 2, per: year } }] }
            upstreams: [{ name: backend, endpoints: ["@BACKEND@"] }]
            routes:
              - { name: who, match: { path: /who }, policies: [login, plan, show], to: backend }
              - { name: seats, match: { path: /seats }, policies: [login, seats], respond: { status: 200 } }
            consumers:
              # Stays, because its secret is in a file.
              - { name: signer, signature-keys: [{ id: s, algorithm: hmac-sha256, secret: "file:@KEYS@" }] }
              - { name: old, api-keys: [{ sha256: "@OLD@" }] }
            """;

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    @Test
    void workLikeConfiguredOnesOnAllNodes() throws Exception {
        Path keys = Files.writeString(
                folder.resolve("keys.json"),
                DataFormat.JSON.mapper().writeValueAsString(Map.of("keys", List.of(ISSUER.jwk()))));
        String document = DOCUMENT.replace("@KEYS@", keys.toString()).replace("@OLD@", Sha256.hex("old"));
        try (TestBackend backend = TestBackend.saying("ok");
                EmbeddedCluster started = EmbeddedCluster.start(
                        folder.resolve("cluster"),
                        2,
                        document.replace("@BACKEND@", backend.address()),
                        EDGE + ":weir.node.role=edge",
                        "pekko.cluster.distributed-data.weir.table-memory=20000")) {
            cluster = started;
            authenticateByEachCredential();
            moveAndRollBack();
            limitTheRole();
            importWhileTheEdgeNodeIsAway();
            importDamagedAndPartialFiles();
            moveKeysBetweenTheEndsOfAFile();
            countAndRestore();
        }
    }

    private void authenticateByEachCredential() {
        String json = """
                {"plan": "gold", "external-id": "cus_1", "metadata": {"seats": 3, "tier": "x"}, "api-keys": [{"sha256": "%s"}],
                 "basic": {"username": "a", "password": "%s"}, "jwt": [{"issuer": "https://id", "subject": "client"}]}""".formatted(
                        Sha256.hex("acme"),
                        "$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4");
        String token = ISSUER.sign(Map.of("iss", "https://id", "aud", "weir", "sub", "client", "exp", 4_000_000_000L));
        List<String> credentials = List.of(
                "X-Key: acme",
                "Authorization: Bearer " + token,
                "Authorization: Basic "
                        + Base64.getEncoder().encodeToString("a:password".getBytes(StandardCharsets.UTF_8)));
        assertThat(who(EDGE, credentials.get(1))).isEqualTo("client - -");

        change("PUT", "acme", json);
        assertThat(credentials).allSatisfy(one -> assertThat(who(EDGE, one)).isEqualTo("acme gold x"));
        assertThat(get(EDGE, "/seats", "X-Key: acme").status()).isEqualTo(200);
        change("PATCH", "acme", "{\"metadata\": {\"seats\": 2}}");
        assertThat(get(EDGE, "/seats", "X-Key: acme").status()).isEqualTo(403);
        change("PATCH", "acme", "{\"disabled\": true}");
        assertThat(credentials).allSatisfy(one -> assertThat(who(CORE, one)).isEqualTo("401"));
        Await.until(
                () -> cluster.get(CORE, "/v1/audit"),
                () -> cluster.get(CORE, "/v1/audit").contains("consumer acme: changed disabled"));
        assertThat(cluster.get(CORE, "/v1/config/parts")).contains("\"revision\":1");
    }

    private void moveAndRollBack() {
        assertThat(cluster.send(CORE, "PUT", "/v1/consumers/old", "application/json", "{}")
                        .statusCode())
                .isEqualTo(409);
        assertThat(weir(1, "consumer move --yes")).contains("1 moved, 1 stay", "\"signer\" stays");
        assertThat(cluster.get(CORE, "/v1/config")).contains("# Stays").doesNotContain("name: old");
        assertThat(who(EDGE, "X-Key: old")).isEqualTo("old - -");
        assertThat(cluster.send(CORE, "PUT", "/v1/config/consumers/old", "{}").statusCode())
                .isEqualTo(409);

        weir(0, "key delete old " + Sha256.hex("old") + " --yes");
        assertThat(weir(0, "rollback 1 --yes --accept old")).contains("\"old\" is also a stored consumer");
        assertThat(who(EDGE, "X-Key: old")).isEqualTo("401");
    }

    private void limitTheRole() {
        String token =
                weir(0, "token new portal --role consumers").lines().findFirst().orElseThrow();
        assertThat(cluster.post(CORE, "/v1/consumers/old/keys", "{}", token).statusCode())
                .isEqualTo(201);
        assertThat(cluster.get(CORE, "/v1/consumers/old/keys", token)).contains("\"valid\"");
        assertThat(List.of("/v1/config", "/v1/status", "/v1/usage", "/v1/audit"))
                .allSatisfy(
                        path -> assertThat(cluster.status(CORE, path, token)).isEqualTo(403));
    }

    /** More than a node is sent as changes, and enough entries for a snapshot. */
    private void importWhileTheEdgeNodeIsAway() throws IOException {
        cluster.node(EDGE).terminate();
        Files.writeString(
                folder.resolve("many.csv"),
                IntStream.range(0, 12_000)
                        .mapToObj(i -> "c-" + i + ";key-" + i + ";" + (i == 0 ? "trial" : "") + "\r\n")
                        .collect(Collectors.joining("", "Name;API key;Plan\r\n", "")));
        assertThat(weir(0, "consumer import many.csv --allow-short-keys")).contains("12000 created");
        cluster.node(CORE).kill();
        cluster.startAgain(CORE);
        cluster.startAgain(EDGE);

        assertThat(cluster.node(EDGE).output()).contains("of the table consumers have been fetched");
        assertThat(who(EDGE, "X-Key: key-1")).isEqualTo("c-1 - -");
        assertThat(who(CORE, "X-Key: key-11999")).isEqualTo("c-11999 - -");
    }

    private void importDamagedAndPartialFiles() throws IOException {
        Files.writeString(
                folder.resolve("quote.csv"), "name,plan\n" + "c-2,gold\n".repeat(11_000) + "\"c-3,gold\nc-4,gold\n");
        assertThat(weir(2, "consumer import quote.csv")).contains("line 11002 is not valid CSV");
        assertThat(who(EDGE, "X-Key: key-2")).isEqualTo("c-2 - -");

        byte[] bytes = "name,plan\nc-2,Trial\nZoë,gold\n?,gold".getBytes(StandardCharsets.UTF_8);
        bytes[bytes.length - "?,gold".length()] = -1;
        Files.write(folder.resolve("plans.csv"), bytes);
        assertThat(weir(1, "consumer import plans.csv"))
                .contains("plans.csv:4: The line has bytes", "1 created, 1 updated", "did you mean trial?");
        assertThat(cluster.get(CORE, "/v1/consumers?prefix=Z")).contains("Zoë");
        assertThat(who(CORE, "X-Key: key-2")).as("it keeps its key").isEqualTo("c-2 Trial -");
    }

    /** The rows of each pair are in different requests. */
    private void moveKeysBetweenTheEndsOfAFile() throws IOException {
        change(
                "PATCH",
                "c-7",
                "{\"api-keys\": [{\"sha256\": \"" + Sha256.hex("key-7")
                        + "\", \"expires\": \"2020-01-01T00:00:00Z\"}]}");
        Files.writeString(
                folder.resolve("moves.csv"),
                IntStream.range(100, 10_200)
                        .mapToObj(i -> "c-" + i + ",key-" + i + ",\n")
                        .collect(Collectors.joining(
                                "",
                                "name,api-key,disabled\nc-3,key-4,\nc-5,,\nc-6,key-8,maybe\nc-7,key-7,no\n",
                                "c-4,key-3,\nc-9,a,b,key-5\nc-8,,\n")));
        Files.writeString(folder.resolve("vague.csv"), "name,api-key\nc-3,n/a\nnew,see vault\n");

        assertThat(weir(1, "consumer import moves.csv --allow-short-keys"))
                .contains(
                        "0 created, 2 updated, 10101 unchanged, 4 rejected",
                        "moves.csv:3: It would remove the API key",
                        "moves.csv:10108: It would remove");
        assertThat(weir(1, "consumer import vague.csv"))
                .contains("vague.csv:2: The api-key looks like a placeholder", "2 rejected");
        assertThat(Stream.of("key-3", "key-4", "key-5", "key-7", "key-8", "n/a", "vault")
                        .map(key -> who(CORE, "X-Key: " + key)))
                .containsExactly("c-4 - -", "c-3 - -", "c-5 - -", "401", "c-8 - -", "401", "401");
    }

    private void countAndRestore() {
        assertThat(IntStream.range(0, 3)
                        .mapToObj(i -> get(i % 2, "/who", "X-Key: key-0").status()))
                .containsExactly(200, 200, 429);
        assertThat(weir(
                        0,
                        "consumer usage --prefix c-0 --from "
                                + LocalDate.now(ZoneOffset.UTC).minusDays(1)))
                .contains("\nc-0,3,2,0,1,0,2,");
        assertThat(weir(0, "key list c-0")).containsPattern("valid +20\\d\\d-\\S+ +3 +1");

        String exported = weir(0, "consumer export");
        weir(0, "backup saved");
        weir(0, "delete consumer c-1 --yes");
        weir(0, "key new late --stored");
        weir(0, "limit reset plan c-0 --yes");
        assertThat(weir(0, "restore saved --yes --accept c-1"))
                .contains(
                        "delete 1 stored consumer",
                        "add 1 stored consumer",
                        "stored consumer c-1 earlier credentials or attributes back",
                        "raise 1 quota count");
        assertThat(weir(0, "consumer export")).isEqualTo(exported);
        assertThat(who(EDGE, "X-Key: key-1")).isEqualTo("c-1 - -");
        assertThat(who(CORE, "X-Key: key-0")).isEqualTo("429");
    }

    private void change(String method, String name, String json) {
        HttpResponse<String> response = cluster.send(CORE, method, "/v1/consumers/" + name, "application/json", json);
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        // A node that was too slow to confirm it is named.
        if (response.headers().firstValue("Weir-Missing").isPresent()) {
            Await.until(
                    () -> "the edge node has it",
                    () -> cluster.get(EDGE, "/v1/consumers/" + name).equals(response.body()));
        }
    }

    private String who(int node, String header) {
        WireMessage response = get(node, "/who", header);
        return response.status() == 200 ? response.field("X-Who").orElseThrow() : Integer.toString(response.status());
    }

    private WireMessage get(int node, String path, String header) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get(path, header + "\r\n");
        }
    }

    private String weir(int status, String line) {
        return TestCli.run(cluster, folder, folder.resolve("cluster/admin-token"), status, line);
    }
}
