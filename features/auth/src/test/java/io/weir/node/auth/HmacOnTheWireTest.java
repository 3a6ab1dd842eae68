package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.SignatureAlgorithm;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.RequestSigner;
import io.weir.node.testkit.SignedText;
import io.weir.node.testkit.Signers;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.protocol.hash.Sha256;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests as clients of Kong's hmac-auth and of draft-cavage-http-signatures make them. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class HmacOnTheWireTest {
    private static Signers signers;
    private static final RequestSigner SECRET = Signers.of(SignatureAlgorithm.HMAC_SHA256);
    private static final String ID = Signers.id(SignatureAlgorithm.HMAC_SHA256);
    private static final String BODY = "{\"hello\": \"world\"}";
    private static final String LINE = "GET /a%7e?b=c HTTP/1.1";

    @BeforeAll
    static void start() {
        signers = new Signers();
    }

    @AfterAll
    static void end() {
        signers.close();
    }

    private static String date(long fromNow) {
        return DateTimeFormatter.RFC_1123_DATE_TIME.format(
                Instant.now().plusSeconds(fromNow).atOffset(ZoneOffset.UTC));
    }

    private static String credential(
            String scheme,
            String idName,
            RequestSigner signer,
            String id,
            String algorithm,
            String headers,
            String text) {
        return "Authorization: %s %s=\"%s\", algorithm=\"%s\", headers=\"%s\", signature=\"%s\"\r\n"
                .formatted(scheme, idName, id, algorithm, headers, signer.sign(text));
    }

    private static String kong(String headers, String text) {
        return credential("hmac", "username", SECRET, ID, "hmac-sha256", headers, text);
    }

    private static String get(String fields) {
        return LINE + "\r\nHost: example.com\r\n" + fields + "\r\n";
    }

    private static String dated(String date, String authorization) {
        return get("Date: " + date + "\r\n" + authorization);
    }

    private static String post(String digest, String body, String headers, String date) {
        String line = "POST /a HTTP/1.1";
        String text = "date: " + date + "\n" + line + (headers.endsWith("digest") ? "\ndigest: " + digest : "");
        return line + "\r\nHost: example.com\r\nDate: " + date + "\r\nContent-Length: 18\r\nDigest: " + digest + "\r\n"
                + kong(headers, text) + "\r\n" + body;
    }

    /** The signature covers {@code Content-Digest} of {@link #BODY}. */
    private static String withContentDigest(String body, String date) {
        String digest = SignedText.digest(BODY);
        String text = "date: " + date + "\nPOST /a HTTP/1.1\ncontent-digest: " + digest;
        return "POST /a HTTP/1.1\r\nHost: example.com\r\nDate: " + date + "\r\nContent-Length: 18\r\nContent-Digest: "
                + digest + "\r\n" + kong("date request-line content-digest", text) + "\r\n" + body;
    }

    private static String timed(long created, long expires) {
        long now = Instant.now().getEpochSecond();
        String text = "(created): %d\n(expires): %d\n%s".formatted(now + created, now + expires, LINE);
        String scheme = "Signature created=%d, expires=%d,".formatted(now + created, now + expires);
        return get(credential(scheme, "keyId", SECRET, ID, "hs2019", "(created) (expires) request-line", text));
    }

    private static String digest(String body) {
        return "SHA-256=" + Base64.getEncoder().encodeToString(Sha256.of(body));
    }

    private static Arguments row(String reason, int status, String request) {
        return Arguments.of(reason, status, request);
    }

    private static Stream<Arguments> requests() {
        String now = date(0);
        String good = dated(now, kong("date request-line", "date: " + now + "\n" + LINE));
        String target = "date: " + now + "\n(request-target): get /a%7e?b=c";
        String old = date(-310);
        String ahead = date(310);
        String wrongDay = now.replaceFirst("^...", "Xyz");
        RequestSigner large = Signers.of(SignatureAlgorithm.HMAC_SHA512);
        String largeId = Signers.id(SignatureAlgorithm.HMAC_SHA512);
        return Stream.of(
                row("as Kong's clients do", 200, good),
                row("in another order", 200, dated(now, kong("request-line date", LINE + "\ndate: " + now))),
                row(
                        "the target as Kong has it",
                        200,
                        dated(now, kong("date @request-target", "date: " + now + "\n@request-target: get /a%7e?b=c"))),
                row(
                        "as the draft has it",
                        200,
                        dated(
                                now,
                                credential(
                                        "Signature",
                                        "keyId",
                                        SECRET,
                                        ID,
                                        "hmac-sha256",
                                        "date (request-target)",
                                        target))),
                row(
                        "a date of its own",
                        200,
                        get("Date: " + old + "\r\nX-Date: " + now + "\r\n"
                                + kong("x-date request-line", "x-date: " + now + "\n" + LINE))),
                row(
                        "with SHA-512",
                        200,
                        dated(
                                now,
                                credential(
                                        "hmac",
                                        "username",
                                        large,
                                        largeId,
                                        "hmac-sha512",
                                        "date request-line",
                                        "date: " + now + "\n" + LINE))),
                row(
                        "with the host",
                        200,
                        dated(
                                now,
                                kong("date request-line host", "date: " + now + "\n" + LINE + "\nhost: example.com"))),
                row("with its body", 200, post(digest(BODY), BODY, "date request-line digest", now)),
                row("nothing", 401, dated(now, "")),
                row("another method", 401, good.replace("GET ", "PUT ")),
                row("another query", 401, good.replace("/a%7e?b=c", "/a%7e?b=d")),
                row("another path", 401, good.replace("/a%7e?b=c", "/b?b=c")),
                row("the same path in another spelling", 401, good.replace("/a%7e?b=c", "/a~?b=c")),
                row("another date", 401, good.replace("Date: " + now, "Date: " + date(-5))),
                row("a second date", 401, good.replace("Date: " + now, "Date: " + now + "\r\nDate: " + now)),
                row("too old", 401, dated(old, kong("date request-line", "date: " + old + "\n" + LINE))),
                row("too far ahead", 401, dated(ahead, kong("date request-line", "date: " + ahead + "\n" + LINE))),
                row(
                        "a date that is none",
                        401,
                        dated(wrongDay, kong("date request-line", "date: " + wrongDay + "\n" + LINE))),
                row(
                        "a signed date that is old beside one that is not",
                        401,
                        get("Date: " + now + "\r\nX-Date: " + old + "\r\n"
                                + kong("x-date request-line", "x-date: " + old + "\n" + LINE))),
                row("no date is signed", 401, dated(now, kong("request-line", LINE))),
                row("no target is signed", 401, dated(now, kong("date", "date: " + now))),
                row(
                        "a field of that name is not the target",
                        401,
                        dated(
                                now,
                                "request-line: x\r\n"
                                        + kong("date request-line", "date: " + now + "\nrequest-line: x"))),
                row(
                        "a field that does not exist",
                        401,
                        dated(now, kong("date request-line x-a", "date: " + now + "\n" + LINE + "\nx-a:"))),
                row(
                        "a header twice",
                        401,
                        dated(now, kong("date date request-line", "date: " + now + "\ndate: " + now + "\n" + LINE))),
                row("two spaces", 401, dated(now, kong("date  request-line", "date: " + now + "\n" + LINE))),
                row("no headers", 401, dated(now, kong("", ""))),
                row("an unknown name", 401, good.replace("username=\"key", "username=\"kez")),
                row(
                        "another secret",
                        401,
                        dated(
                                now,
                                credential(
                                        "hmac",
                                        "username",
                                        RequestSigner.of(SignatureAlgorithm.HMAC_SHA256),
                                        ID,
                                        "hmac-sha256",
                                        "date request-line",
                                        "date: " + now + "\n" + LINE))),
                row("another algorithm than the key's", 401, good.replace("hmac-sha256\"", "hmac-sha512\"")),
                row("one that is not offered", 401, good.replace("hmac-sha256\"", "hmac-sha1\"")),
                row("names as written", 200, dated(now, kong("Date request-line", "Date: " + now + "\n" + LINE))),
                row("names signed in lower case", 200, good.replace("headers=\"date", "headers=\"Date")),
                row(
                        "HTTP/1.0",
                        200,
                        dated(now, kong("date request-line", "date: " + now + "\n" + LINE.replace("1.1", "1.0")))
                                .replace("HTTP/1.1", "HTTP/1.0")),
                row("in Proxy-Authorization", 200, good.replace("Authorization", "Proxy-Authorization")),
                row("created and expires", 200, timed(0, 100)),
                row("expired", 401, timed(-20, -10)),
                row("created long ago", 401, timed(-310, 100)),
                row("another expiry", 401, timed(-20, -10).replace("expires=", "expires=1")),
                row("no algorithm", 200, good.replace("algorithm=\"hmac-sha256\", ", "")),
                row("an empty algorithm", 401, good.replace("algorithm=\"hmac-sha256\"", "algorithm=\"\"")),
                row("a parameter twice", 401, good.replace("algorithm=", "headers=\"date\", algorithm=")),
                row("both names", 401, good.replace("algorithm=", "keyId=\"x\", algorithm=")),
                row("one more parameter", 401, good.replace("algorithm=", "realm=\"x\", algorithm=")),
                row("without quotes", 401, good.replace("\"hmac-sha256\"", "hmac-sha256")),
                row("cut off", 401, good.replaceAll("signature=\"[^\"]*\"", "signature=\"")),
                row("no base64", 401, good.replace("signature=\"", "signature=\"!")),
                row("too long", 401, good.replace("signature=\"", "signature=\"" + "A".repeat(5000))),
                row(
                        "a body with another digest",
                        401,
                        post(digest(BODY), BODY.replace("world", "weird"), "date request-line digest", now)),
                row("with Content-Digest", 200, withContentDigest(BODY, now)),
                row("a body with another Content-Digest", 401, withContentDigest(BODY.replace("world", "weird"), now)),
                row("a digest that is not signed", 401, post(digest(BODY), BODY, "date request-line", now)),
                row("a digest that nobody knows", 401, post("MD5=AAAA", BODY, "date request-line digest", now)));
    }

    @Test
    void onlyWhatIsSignedAsThePolicyWantsItIsLetThrough() {
        List<Arguments> rows = requests().toList();
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = signers.gateway(backend, "{ hmac: {} }", ", guessing: off")) {
            for (Arguments row : rows) {
                try (WireClient client = gateway.client()) {
                    WireMessage response = client.send((String) row.get()[2]).answer();
                    assertThat(response.status()).as("%s: %s", row.get()).isEqualTo(row.get()[1]);
                    if (response.status() == 401) {
                        assertThat(response.values("WWW-Authenticate")).containsExactly("hmac realm=\"weir\"");
                    }
                }
            }
            long good = rows.stream().filter(row -> row.get()[1].equals(200)).count();
            assertThat(backend.requests()).hasSize((int) good).allSatisfy(seen -> {
                assertThat(seen.field("Authorization")).isEmpty();
                assertThat(seen.field("Proxy-Authorization")).isEmpty();
                assertThat(seen.field("X-Consumer-Name")).contains("acme");
            });
        }
    }

    @Test
    void aRequestComesOnceIfThePolicySaysSo() {
        String now = date(0);
        String good = dated(now, kong("date request-line", "date: " + now + "\n" + LINE));
        String before = date(-1);
        String ahead = date(30);
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = signers.gateway(backend, "{ hmac: { replay: refuse } }", "");
                WireClient client = gateway.client()) {
            assertThat(client.send(good).answer().status()).isEqualTo(200);
            assertThat(client.send(good).answer().status()).isEqualTo(401);
            assertThat(client.send(dated(before, kong("date request-line", "date: " + before + "\n" + LINE)))
                            .answer()
                            .status())
                    .isEqualTo(200);
            assertThat(client.send(dated(ahead, kong("date request-line", "date: " + ahead + "\n" + LINE)))
                            .answer()
                            .status())
                    .as("what may come once may not be far ahead")
                    .isEqualTo(401);
        }
    }

    @Test
    void asMuchOrAsLittleIsSignedAsThePolicySays() {
        String now = date(0);
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = signers.gateway(backend, "{ hmac: { headers: [host] } }", "");
                WireClient client = gateway.client()) {
            assertThat(client.send(dated(now, kong("date host", "date: " + now + "\nhost: example.com")))
                            .answer()
                            .status())
                    .isEqualTo(200);
            assertThat(client.send(dated(now, kong("date request-line", "date: " + now + "\n" + LINE)))
                            .answer()
                            .status())
                    .isEqualTo(401);
        }
    }

    /** A backend could read the credential that was not verified. */
    @ParameterizedTest
    @CsvSource({
        "Authorization,       X-Other: 1,             200",
        "Authorization,       Authorization: Other a, 401",
        "Proxy-Authorization, Authorization: Other a, 200",
        "Proxy-Authorization, Authorization: hmac a,  401"
    })
    void aForwardedCredentialMustBeTheOnlyOne(String header, String second, int status) {
        String now = date(0);
        String first = kong("date request-line", "date: " + now + "\n" + LINE).replace("Authorization", header);
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = signers.gateway(backend, "{ hmac: {} }", ", forward-credentials: true");
                WireClient client = gateway.client()) {
            assertThat(client.send(dated(now, first + second + "\r\n")).answer().status())
                    .isEqualTo(status);
        }
    }
}
