package io.weir.node.combinations;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A node behind a trusted proxy, with callers that have keys or tokens, a team, and a backend that does what each request asks. */
final class CallerGateway implements AutoCloseable {
    static final String EMPTY = "weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:@PORT@' }]\n";

    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final String BASE = """
            weir: 1
            defaults:
              currency: EUR
              parts: [{ name: shop, paths: [/shop], consumer-groups: [shop], upstreams: [app] }]
            listeners: [{ name: public, address: "127.0.0.1:@PORT@", trusted: [127.0.0.1], policies: [@LISTENER@] }]
            upstreams:
              - { name: app, endpoints: ["@APP@"] }
              - name: exchanging
                endpoints: ["@APP@"]
                credentials: { oauth2: { token-url: "http://@APP@/token", client-id: a, client-secret: "@SECRET@", subject-token: caller } }
              - { name: keyed, endpoints: ["@APP@"], credentials: { bearer: "@SECRET@" } }
            consumers:
              - { name: ann, api-keys: [{ sha256: "@ANN@" }] }
              - { name: bob, api-keys: [{ sha256: "@BOB@" }] }
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: Key } }] } }
              - { name: token, authenticate: { any-of: [{ JWT } }] } }
              - { name: confined, authenticate: { consumer-groups: [shop], other-routes: keep, any-of: [{ JWT } }] } }
            """;
    private static final AtomicInteger RESPONSES = new AtomicInteger();

    final TestBackend backend = TestBackend.answering(CallerGateway::respond);
    final NodeCluster cluster;
    private final Path secret;
    private final HttpClient http = HttpClient.newHttpClient();

    /** @param cluster of one node, which it closes */
    CallerGateway(Path folder, NodeCluster cluster) throws IOException {
        this.cluster = cluster;
        secret = Files.writeString(folder.resolve("signing-key"), SECRET);
    }

    /** Writes a file, and returns a reference to it. */
    String file(String name, String content) {
        try {
            return "file:" + Files.writeString(secret.resolveSibling(name), content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A file of users with one name, whose password nobody knows. */
    String users(String name) {
        return file("users", name + ":$2y$04$" + "a".repeat(21) + "e" + "a".repeat(31) + "\n");
    }

    /** Each response has its number. The request chooses its status, its cost and its Cache-Control. */
    private static String respond(WireMessage request) {
        String body = "{\"access_token\":\"t" + RESPONSES.incrementAndGet()
                + "\",\"token_type\":\"bearer\",\"expires_in\":600,\"zero\":0,\"active\":true,\"sub\":\"7\"}";
        return "HTTP/1.1 " + request.field("Status").orElse("200")
                + " Any\r\nContent-Type: application/json\r\nCache-Control: "
                + request.field("Control").orElse("max-age=600") + "\r\nX-Cost: "
                + request.field("Cost").orElse("n/a") + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** @param rest further policies, and then the routes */
    String document(String ofListener, String rest) {
        return cluster.document(filled(BASE + rest).replace("@LISTENER@", ofListener));
    }

    private String filled(String text) {
        return text.replace("JWT", "jwt: { issuer: idp, secret: '@SECRET@'")
                .replace("@APP@", backend.address())
                .replace("@SECRET@", "file:" + secret)
                .replace("@ANN@", Hashes.sha256("ann"))
                .replace("@BOB@", Hashes.sha256("bob"));
    }

    void configure(String rest) {
        cluster.configure(document("", rest));
    }

    WireClient client() {
        return new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)));
    }

    WireMessage get(String path, String... headers) {
        try (WireClient client = client()) {
            return client.get(path, headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n");
        }
    }

    List<Integer> statuses(int times, String path, String... headers) {
        return Stream.generate(() -> get(path, headers).status()).limit(times).toList();
    }

    static String sentBy(String address) {
        return "X-Forwarded-For: " + address;
    }

    String bearer(String subject, Object... more) {
        return signed(SECRET, subject, more);
    }

    /** @param more names of claims, each followed by its value */
    static String signed(String key, String subject, Object... more) {
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss",
                "idp",
                "sub",
                subject,
                "exp",
                Instant.now().plus(Duration.ofDays(400)).getEpochSecond()));
        for (int i = 0; i < more.length; i += 2) {
            claims.put((String) more[i], more[i + 1]);
        }
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload(claims));
        try {
            token.sign(new MACSigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return "Authorization: Bearer " + token.serialize();
    }

    HttpResponse<String> post(String path, String json) {
        return cluster.post(0, path, json.replace('\'', '"'), cluster.token());
    }

    static String basic(String name, String password) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /** A new token of the part {@code shop}. */
    String teamToken(String name) {
        return Gateway.json(post("/v1/tokens", "{'name':'" + name + "','role':'admin','part':'shop'}")
                        .body())
                .path("secret")
                .asString();
    }

    /** Replaces the part {@code shop}, and returns the status. */
    int putPart(String token, String text) {
        return http.sendAsync(
                        HttpRequest.newBuilder(cluster.admin(0, "/v1/config/parts/shop"))
                                .header("Authorization", "Bearer " + token)
                                .header("Content-Type", "application/yaml")
                                .PUT(HttpRequest.BodyPublishers.ofString(filled(text)))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .join()
                .statusCode();
    }

    /** The first line of a consumer in the open bill. */
    JsonNode billOf(String consumer) {
        return Gateway.json(cluster.get(0, "/v1/bills/current?search=" + consumer))
                .at("/lines/0");
    }

    @Override
    public void close() {
        cluster.close();
        backend.close();
    }
}
