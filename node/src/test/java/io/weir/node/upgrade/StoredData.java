package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.node.support.RecordTexts;
import io.weir.node.testkit.FakeTime;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The nodes that write or open the stored data directories of a release. They run at a fixed date, so that no period or retention
 * depends on the day of the test. The listener has port 0, and the backend is registered at run time, so the data needs no port.
 */
final class StoredData implements AutoCloseable {
    /** The time at which the data is written. */
    static final Instant WRITTEN = Instant.parse("2026-06-10T10:00:00Z");

    /** The file in each archive that has the tokens and keys which the release has made, and the other random values. */
    static final String GENERATED = "generated.properties";

    /** Of the backend. It costs 0.25 at the prices of the configuration. */
    static final String RESPONSE = "{\"usage\":{\"prompt_tokens\":50,\"completion_tokens\":100}}";

    /** Each is one entry of the log, which makes a snapshot after 1,024. */
    static final int MANY_KEYS = 1_100;

    private static final String LOGIN_SECRET = "a-secret-for-tests-0123456789abcdef";

    final ProcessCluster cluster;
    final TestBackend webhook = TestBackend.saying("ok");

    final TestBackend backend = TestBackend.answering(
            request -> "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n" + withLength(RESPONSE));

    StoredData(Path folder, PreviousRelease release, Instant now) {
        List<String> settings = new ArrayList<>(FakeTime.startingAt(now));
        settings.addAll(List.of(
                "weir.node.port-offset=0",
                "weir.cluster.discovery.form-after=1s",
                "WEBHOOK=http://" + webhook.address(),
                "LOGIN_SECRET=" + LOGIN_SECRET));
        cluster = ProcessCluster.prepare(folder, nodes(release), settings.toArray(String[]::new));
    }

    /** The stores of release 0.3.0 can differ, and are merged. */
    static int nodes(PreviousRelease release) {
        return release == PreviousRelease.V0_3_0 ? 3 : 1;
    }

    static Path archive(PreviousRelease release) {
        return Path.of("src/test/resources/stored-data", release.version() + ".zip");
    }

    private static String withLength(String body) {
        return "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    static JsonNode json(String text) {
        return RecordTexts.decode(text, JsonNode.class);
    }

    JsonNode get(int node, String path) {
        return json(cluster.get(node, path));
    }

    /** An admin request that must succeed. */
    JsonNode admin(int node, String method, String path, String body) {
        HttpResponse<String> response = cluster.send(node, method, path, "application/json", body);
        assertThat(response.statusCode()).as(path + ": " + response.body()).isBetween(200, 204);
        return json(response.body().isEmpty() ? "{}" : response.body());
    }

    /** Makes the backend the endpoint of the upstream {@code app}, and returns the path of that registration. */
    String registerBackend() {
        String path = "/v1/upstreams/app/registrations/" + backend.address();
        admin(0, "PUT", path + "?ttl=10m", "");
        Await.until(() -> "the backend is in use", () -> cluster.get(0, "/v1/upstreams")
                .contains(backend.address()));
        return path;
    }

    WireMessage request(int node, String path, String key) {
        return send(node, "GET " + path, "X-Key: " + key, "");
    }

    WireMessage complete(String path, String key) {
        return send(
                0,
                "POST " + path + "/chat/completions",
                "X-Key: " + key,
                "{\"model\":\"m\",\"max_tokens\":100,\"messages\":[]}");
    }

    WireMessage pay(String key, String idempotencyKey, String body) {
        return send(0, "POST /pay", "X-Key: " + key + "\r\nIdempotency-Key: " + idempotencyKey, body);
    }

    /** A call of the portal, as the customer with the subject {@code carol}. */
    WireMessage portal(String method, String path, String body) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims = "{\"iss\":\"https://id.example.com\",\"sub\":\"carol\",\"email\":\"carol@example.com\",\"exp\":"
                + WRITTEN.plus(Duration.ofDays(1)).getEpochSecond() + "}";
        String signed =
                base64.encodeToString(bytes("{\"alg\":\"HS256\"}")) + "." + base64.encodeToString(bytes(claims));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(bytes(LOGIN_SECRET), "HmacSHA256"));
        String token = signed + "." + base64.encodeToString(mac.doFinal(bytes(signed)));
        return send(0, method + " /portal/api/" + path, "Authorization: Bearer " + token, body);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private WireMessage send(int node, String line, String headers, String body) {
        String address = get(node, "/v1/nodes/self").at("/listeners/0/address").asText();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", port))) {
            return client.send(line + " HTTP/1.1\r\nHost: api.example.com\r\nContent-Type: application/json\r\n"
                            + headers + "\r\n" + withLength(body))
                    .answer();
        }
    }

    @Override
    public void close() {
        cluster.close();
        webhook.close();
        backend.close();
    }
}
