package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.storage.DataFiles;
import io.weir.node.support.RecordTexts;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.VerificationReport;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.io.Reader;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.JsonNode;

/**
 * The nodes that write or open the stored data directories of a release. They run at a fixed date, so that no period or retention
 * depends on the day of the test. The listener has port 0, and the backend is registered at run time, so the data needs no port.
 */
public final class StoredData implements AutoCloseable {
    /** The time at which the data is written. */
    public static final Instant WRITTEN = Instant.parse("2026-06-10T10:00:00Z");

    /** The file in each archive that has the tokens and keys which the release has made, and the other random values. */
    static final String GENERATED = "generated.properties";

    /** Of the backend. It costs 0.25 at the prices of the configuration. */
    static final String RESPONSE = "{\"usage\":{\"prompt_tokens\":50,\"completion_tokens\":100}}";

    /** Each is one entry of the log, which makes a snapshot after 1,024. */
    static final int MANY_KEYS = 1_100;

    /** Each is one entry of the audit log. That many move from the heap to a table. */
    static final int MANY_BANS = 64;

    /** A stored consumer that was deleted after one request. */
    static final String GINA =
            "{\"external-id\":\"cus_3\",\"api-keys\":[{\"sha256\":\"" + Sha256.hex("gina-key") + "\"}]}";

    /** Clients with their requests in one round. The first two are in one /64. */
    static final Map<String, Integer> ADDRESSES =
            Map.of("2001:db8:1:1::a", 1, "2001:db8:1:1::b", 2, "2001:db8:1:2::a", 4, "198.51.100.7", 3);

    /** The issuer of the portal's logins, and of most other tokens. */
    static final String ISSUER = "https://id.example.com";

    /** The policy {@code callers} accepts it beside {@link #ISSUER}. */
    static final String OTHER_ISSUER = "https://other.example.com";

    /** The value of a named secret, which verifies tokens. */
    public static final String NAMED_SECRET = "a-named-secret-0123456789abcdef-0123";

    private static final Path FILES = Repository.path("node/src/test/resources/stored-data");
    private static final String LOGIN_SECRET = "a-secret-for-tests-0123456789abcdef";

    public final NodeCluster cluster;
    private final Properties generated = new Properties();
    final TestBackend webhook = TestBackend.saying("ok");

    final TestBackend backend =
            TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n" + withLength(RESPONSE));

    /** @param prepare makes a cluster with these settings, and starts no node */
    StoredData(PreviousRelease release, Function<String[], NodeCluster> prepare) {
        List<String> settings = new ArrayList<>(List.of(
                "weir.node.port-offset=0",
                "weir.cluster.discovery.form-after=1s",
                "WEBHOOK=http://" + webhook.address(),
                "LOGIN_SECRET=" + LOGIN_SECRET));
        if (release.isAtLeast(PreviousRelease.V0_5_0)) {
            settings.add("weir.node.region=eu");
        }
        cluster = prepare.apply(settings.toArray(String[]::new));
    }

    /** Today's nodes on the data directories of a release, ten minutes after those were written. They are not started yet. */
    public static StoredData open(Path folder, PreviousRelease release) throws IOException {
        unpack(archive(release), folder, _ -> true);
        Path first = folder.resolve("node-0");
        Map<Path, byte[]> before = DamageTrials.contents(first);
        assertThat(DataFiles.verifyStopped(first))
                .isNotEmpty()
                .allMatch(check -> check.status().equals(VerificationReport.OK));
        assertThat(DamageTrials.contents(first)).containsExactlyEntriesOf(before);
        return prepare(folder, release);
    }

    /** The same with empty data directories, for a {@link #backup} of the release. */
    static StoredData empty(Path folder, PreviousRelease release) throws IOException {
        unpack(archive(release), folder, GENERATED::equals);
        return prepare(folder, release);
    }

    /** Unpacks the data directory {@code node-0} of a node that has invited others. Returns the values of {@link #GENERATED}. */
    public static Properties unpackInviter(Path folder, PreviousRelease release) throws IOException {
        unpack(inviterArchive(release), folder, _ -> true);
        return readGenerated(folder);
    }

    private static Properties readGenerated(Path folder) throws IOException {
        Properties generated = new Properties();
        try (Reader values = Files.newBufferedReader(folder.resolve(GENERATED))) {
            generated.load(values);
        }
        return generated;
    }

    private static void unpack(Path archive, Path folder, Predicate<String> wanted) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (wanted.test(entry.getName())) {
                    Path file = folder.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                    Files.setLastModifiedTime(file, FileTime.from(WRITTEN)); // a node takes the age of its data from it
                }
            }
        }
    }

    private static StoredData prepare(Path folder, PreviousRelease release) throws IOException {
        StoredData data = new StoredData(release, settings -> {
            EmbeddedCluster cluster = EmbeddedCluster.prepare(folder, nodes(release), settings);
            cluster.clock.setTo(WRITTEN.plus(Duration.ofMinutes(10)));
            return cluster;
        });
        data.generated.putAll(readGenerated(folder));
        return data;
    }

    /** A value from {@link #GENERATED}. */
    String generated(String name) {
        return Objects.requireNonNull(generated.getProperty(name), name);
    }

    /** The stores of release 0.3.0 can differ, and are merged. */
    static int nodes(PreviousRelease release) {
        return release == PreviousRelease.V0_3_0 ? 3 : 1;
    }

    static Path archive(PreviousRelease release) {
        return FILES.resolve(release.version() + ".zip");
    }

    /** Since release 0.5.0, it has the same state as the archive. */
    static Path backup(PreviousRelease release) {
        return FILES.resolve("backup-" + release.version() + ".weir");
    }

    /** From release 0.7.0 on. Invitations need a node without settings for a cluster, so they are not in the {@link #archive}. */
    static Path inviterArchive(PreviousRelease release) {
        return FILES.resolve("inviter-" + release.version() + ".zip");
    }

    /** It has the cluster secret that the node has generated. */
    public static Path inviterBackup(PreviousRelease release) {
        return FILES.resolve("backup-inviter-" + release.version() + ".weir");
    }

    public static String passphrase(PreviousRelease release) {
        return "a backup of " + release.version();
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
        Await.until(
                () -> "the backend is in use",
                () -> cluster.get(0, "/v1/upstreams").contains(backend.address()));
        return path;
    }

    WireMessage request(int node, String path, String key) {
        return send(node, "GET " + path, "X-Key: " + key, "");
    }

    WireMessage requestWith(String path, String header) {
        return send(0, "GET " + path, header, "");
    }

    WireMessage complete(String path, String key) {
        return completeWith(path, "X-Key: " + key);
    }

    WireMessage completeWith(String path, String header) {
        return send(
                0,
                "POST " + path + "/chat/completions",
                header,
                "{\"model\":\"m\",\"max_tokens\":100,\"messages\":[]}");
    }

    WireMessage pay(String key, String idempotencyKey, String body) {
        return send(0, "POST /pay", "X-Key: " + key + "\r\nIdempotency-Key: " + idempotencyKey, body);
    }

    /** A call of the portal, as the customer with the subject {@code carol}. */
    WireMessage portal(String method, String path, String body) throws GeneralSecurityException {
        return portalAs("carol", method, path, body);
    }

    WireMessage portalAs(String subject, String method, String path, String body) throws GeneralSecurityException {
        return send(0, method + " /portal/api/" + path, bearer(ISSUER, subject), body);
    }

    /** The header with a token whose {@code jti} is {@code of-SUBJECT}. */
    static String bearer(String issuer, String subject) throws GeneralSecurityException {
        return bearer(issuer, subject, "of-" + subject, LOGIN_SECRET);
    }

    static String bearerWithId(String subject, String id) throws GeneralSecurityException {
        return bearer(ISSUER, subject, id, LOGIN_SECRET);
    }

    /** The header with a token that the {@link #NAMED_SECRET} verifies. */
    public static String bearerOfNamedSecret() throws GeneralSecurityException {
        return bearer(ISSUER, "partner", "of-partner", NAMED_SECRET);
    }

    private static String bearer(String issuer, String subject, String id, String secret)
            throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims = "{\"iss\":\"%s\",\"sub\":\"%s\",\"email\":\"%<s@example.com\",\"jti\":\"%s\",\"exp\":%d}"
                .formatted(
                        issuer, subject, id, WRITTEN.plus(Duration.ofDays(365)).getEpochSecond());
        String signed =
                base64.encodeToString(bytes("{\"alg\":\"HS256\"}")) + "." + base64.encodeToString(bytes(claims));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(bytes(secret), "HmacSHA256"));
        return "Authorization: Bearer " + signed + "." + base64.encodeToString(mac.doFinal(bytes(signed)));
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private WireMessage send(int node, String line, String headers, String body) {
        String address = get(node, "/v1/nodes/self").at("/listeners/0/address").asString();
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
