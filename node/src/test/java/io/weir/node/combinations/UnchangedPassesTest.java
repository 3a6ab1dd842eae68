package io.weir.node.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.MarkedTags;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sends random requests and responses through random policies whose steps do not apply to them, and compares both sides. Each resource is
 * read, validated and written. All steps are about a member, a parameter or a status that the messages lack, except in a last write.
 */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class UnchangedPassesTest {
    private static final int ROUTES = 30;
    private static final int RESOURCES = 8;
    private static final String DATE = "Thu, 01 Jan 2015 00:00:00 GMT";
    private static final String STEP = "body: [ { merge: { internal: null } } ]";
    /** Without {@code when}, an error that cannot be read would lose its body. */
    private static final String SUCCESS_STEP = "body: [ { when: { status: 2xx }, merge: { internal: null } } ]";

    /** A route has one policy of each list, or none. */
    private static final List<List<String>> POLICIES = List.of(
            List.of(
                    "transform: { request: { " + STEP + " } }",
                    "transform: { response: { " + SUCCESS_STEP + " } }",
                    "transform: { request: { " + STEP + " }, response: { " + SUCCESS_STEP + " } }",
                    "transform: { response: { body: [ { when: { status: 418 }, project: a } ] } }",
                    "transform: { response: { body: [ { when: { status: 2xx }, patch: [ { op: remove, path: /internal } ], on-failure: skip } ] } }"),
            List.of("compress: {}"),
            List.of("cache: { memory: 1MiB }"),
            List.of("decompress: {}"),
            List.of("request-limits: { body: 1MiB }"),
            List.of("errors: { pages: [ { status: 418, backend: true, body: sorry } ] }"),
            List.of(
                    "rewrite: { request: { query: { remove: [internal] } } }",
                    "rewrite: { response: [ { when: { status: 418 }, status: 400 } ] }"),
            List.of("headers: { request: { remove: [X-Internal] } }"));

    private static final String ADAPT =
            "{ from: v2, request: [ { drop: \"query:internal\" } ], response: [ { rename: { from: /internal, to: /other } } ], errors: [ { rename: { from: /internal, to: /other } } ] }";

    private static final List<Body> BODIES = List.of(
            new Body("application/json", "{ \"a\" : [ 1.0, 1E2, \"\\u00e4\\/\" ],\n  \"b\": {} }"),
            new Body("application/json", "[" + " {\"a\": 1},".repeat(2_000) + " null ]"),
            new Body("application/vnd.api+json; charset=ISO-8859-1", "{\"city\": \"Köln\"}"),
            new Body("application/xml", "<?xml version='1.0'?><a><b/><!-- c --><d x='1'/><b>1</b></a>"),
            new Body("application/yaml", "a:   'b' # c\n"),
            new Body("application/x-www-form-urlencoded; charset=ISO-8859-1", "city=K%f6ln&&a=b%20c"),
            new Body("text/csv", "a,\"b\"\n1,=2\n"),
            new Body(
                    "image/svg+xml",
                    "<svg><rect/><circle/><rect/><internal/>" + "<text>Tea <tspan>time</tspan></text>".repeat(50)
                            + "</svg>"),
            new Body("image/png", "\u0089PNG\r\n\u001a\n\0\u00ff"),
            new Body("application/json", "null"),
            new Body("application/json", "[ \"a\", true ]"),
            new Body("application/json", ""));

    /** Each has the member that the steps remove between « and », in a layout that an edit keeps. */
    private static final List<Body> EDITED = List.of(
            new Body("application/json", "{\"a\":[1.0,\"\"],«\"internal\":1,»\"b\":{}}"),
            new Body("application/x-ndjson", "{«\"internal\":1,»\"b\":null}\n7\n"),
            new Body("application/yaml", "mode: 0644\n«internal: 1\n»on: yes\n<<:\n  'a':\n"),
            new Body("application/x-www-form-urlencoded", "t=a&d[0]=%2c&«internal=1&»t=b&d[1]=y&e"),
            new Body("text/csv", "«internal,»\"a\",b\n«1,»+41 79 1,\n«2,»\"\",=2\n"));

    private static final List<Body> ERRORS = List.of(
            new Body("application/json", "Token expired"),
            new Body("application/xml", "<p>Try <b>later</b>"),
            new Body("text/html", "<p>No"),
            BODIES.getFirst());
    private static final List<String> TAGS =
            List.of("\"%s\"", "W/\"%s\"", "%s", "\"a,%s\"", "\"date-%s\"", "W/\"%s~w\"", "\"%s~w\"");
    private static final List<String> QUERIES = List.of("", "?", "?a=1&b", "?&a=1&&b=%2c+%zz&", "?ids=1%2C2&a=?");

    private record Body(String type, String bytes) {}

    private volatile String response = "";
    private volatile String currentTag = "";
    private final TestBackend backend = TestBackend.answering(this::respond);

    @AfterEach
    void close() {
        backend.close();
    }

    /** Compares tags as texts, as many backends do. */
    private String respond(WireMessage request) {
        if (request.method().equals("PUT")) {
            return "HTTP/1.1 204 No Content\r\n\r\n";
        }
        return request.values("If-None-Match").contains(currentTag)
                ? "HTTP/1.1 304 Not Modified\r\nETag: " + currentTag + "\r\n\r\n"
                : response;
    }

    @Test
    void bothSidesSeeTheSameBytesAndPreconditions() {
        Seeds.ofCommit(Scale.of(2, 50)).forEach(seed -> {
            Random random = new Random(seed);
            Map<String, String> routes = new LinkedHashMap<>();
            try (TestGateway gateway = TestGateway.single(configuration(random, routes));
                    WireClient client = gateway.client()) {
                routes.forEach((prefix, policies) -> {
                    for (int i = 0; i < RESOURCES; i++) {
                        new Visit(random, client, prefix + "/" + i + pick(random, QUERIES), policies).run();
                    }
                });
            }
        });
    }

    /** @param routes gets the beginning of each route's paths, with its policies */
    private String configuration(Random random, Map<String, String> routes) {
        StringBuilder plain = new StringBuilder();
        StringBuilder apis = new StringBuilder();
        StringBuilder policies = new StringBuilder();
        for (int route = 0; route < ROUTES; route++) {
            List<String> names = new ArrayList<>();
            List<String> chosen = new ArrayList<>();
            for (List<String> kind : POLICIES) {
                if (random.nextBoolean()) {
                    String name = "p" + route + "-" + names.size();
                    String policy = pick(random, kind);
                    names.add(name);
                    chosen.add(policy);
                    policies.append("  - { name: %s, %s }\n".formatted(name, policy));
                }
            }
            if (route % 3 == 0) {
                chosen.add("adapt");
                apis.append(
                        "  - { name: r%d, path: /r%d, versions: [ { name: v2, to: backend }, { name: v1, policies: %s, adapt: %s } ] }\n"
                                .formatted(route, route, names, ADAPT));
            } else {
                plain.append("  - { name: r%d, match: { path: \"/r%d/**\" }, policies: %s, to: backend }\n"
                        .formatted(route, route, names));
            }
            routes.put("/r" + route + "/v1", chosen.toString());
        }
        return Documents.to(backend)
                .more(plain + "apis:\n" + apis + "policies:\n" + policies)
                .toString();
    }

    /** The requests of one client for one resource. */
    private final class Visit {
        private final Random random;
        private final WireClient client;
        private final String target;
        private final String policies;
        private final String fields;
        private final String ownTag;

        Visit(Random random, WireClient client, String target, String policies) {
            this.random = random;
            this.client = client;
            this.target = target;
            this.policies = policies;
            fields = pick(
                    random,
                    List.of("", "Accept-Encoding: gzip\r\n", "Accept-Encoding: gzip;q=.5\r\nAccept: *; q=.2\r\n"));
            ownTag = pick(random, TAGS).formatted(random.nextInt(1000));
        }

        void run() {
            try {
                currentTag = ownTag;
                boolean fails = random.nextInt(4) == 0;
                String tag = fails
                        ? read(pick(random, List.of(302, 401, 429, 503)), pick(random, ERRORS))
                        : read(200, pick(random, BODIES));
                if (!fails) {
                    validate(tag);
                }
                write("If-Match", tag, ownTag);
                write(pick(random, List.of("If-Match", "If-None-Match")), ownTag, ownTag);
                write("If-Unmodified-Since", DATE, DATE);
                if (policies.contains("request: { " + STEP)) {
                    edit(pick(random, EDITED));
                }
            } catch (AssertionError e) {
                throw new AssertionError(
                        target + " through " + policies + " with " + fields
                                + response.substring(0, Math.min(400, response.length())) + e.getMessage(),
                        e);
            }
        }

        /** Returns the tag that the client gets. */
        private String read(int status, Body body) {
            boolean stored =
                    body.type.startsWith("image/") && random.nextBoolean(); // object stores ignore Accept-Encoding
            String bytes = stored ? gzip(body.bytes) : body.bytes;
            response = "HTTP/1.1 " + status + " X\r\nContent-Type: " + body.type + "\r\nETag: " + ownTag
                    + "\r\nLast-Modified: " + DATE
                    + "\r\nCache-Control: no-cache\r\nRetry-After: 7\r\nContent-Digest: sha-256=:x:\r\n"
                    + (stored ? "Content-Encoding: gzip\r\n" : "") + framed(bytes);

            WireMessage got = client.get(target, fields);

            boolean compressed = !stored && got.field("Content-Encoding").isPresent();
            assertThat(got.status()).isEqualTo(status);
            assertThat(compressed ? gunzip(got.body()) : got.body()).isEqualTo(bytes);
            assertThat(got.values("Content-Type")).containsExactly(body.type);
            assertThat(got.values("Last-Modified")).containsExactly(DATE);
            assertThat(got.values("Retry-After")).containsExactly("7");
            assertThat(arrived().method()).isEqualTo("GET");
            String tag = got.field("ETag").orElseThrow();
            if (!compressed) {
                assertThat(got.values("Content-Digest")).containsExactly("sha-256=:x:");
                boolean namesRules = status == 200 && policies.matches(".*(response: \\{ body|adapt).*");
                assertThat(namesRules ? MarkedTags.unmark(tag, null) : tag).isEqualTo(ownTag);
                assertThat(EntityTags.isWeak(tag)).isEqualTo(EntityTags.isWeak(ownTag));
            }
            return tag;
        }

        private void validate(String tag) {
            WireMessage got = client.get(target, fields + "If-None-Match: " + tag + "\r\n");

            assertThat(arrived().values("If-None-Match")).containsExactly(ownTag);
            assertThat(got.status()).isEqualTo(304);
            assertThat(got.values("ETag")).containsExactly(tag);
        }

        private void write(String condition, String sent, String expected) {
            Body body = pick(random, BODIES);
            String type = body.bytes.isEmpty() && random.nextBoolean() ? "" : "Content-Type: " + body.type + "\r\n";
            client.send("PUT " + target + " HTTP/1.1\r\nHost: a\r\n" + fields + type + condition + ": " + sent + "\r\n"
                    + framed(body.bytes));

            assertThat(client.answer().status()).as(type).isEqualTo(204);
            assertThat(arrived().values(condition)).containsExactly(expected);
            assertThat(arrived().body()).isEqualTo(body.bytes);
            assertThat(arrived().field("Content-Type").orElse("")).isEqualTo(type.isEmpty() ? "" : body.type);
        }

        /** A step that changes one member leaves all others as they were. */
        private void edit(Body body) {
            client.send("PUT " + target + " HTTP/1.1\r\nHost: a\r\nContent-Type: " + body.type + "\r\n"
                    + framed(body.bytes.replaceAll("[«»]", "")));

            assertThat(client.answer().status()).as(body.type).isEqualTo(204);
            assertThat(arrived().body()).isEqualTo(body.bytes.replaceAll("(?s)«.*?»", ""));
        }

        /** The backend's last request, which must have the client's target. */
        private WireMessage arrived() {
            List<WireMessage> requests = backend.requests();
            WireMessage last = requests.getLast();
            assertThat(last.target()).isEqualTo(policies.contains("adapt") ? target.replace("/v1/", "/v2/") : target);
            return last;
        }

        /** The last header of a message, and its body. */
        private String framed(String body) {
            if (random.nextBoolean()) {
                return "Content-Length: " + body.length() + "\r\n\r\n" + body;
            }
            StringBuilder chunks = new StringBuilder("Transfer-Encoding: chunked\r\n\r\n");
            for (int at = 0, size; at < body.length(); at += size) {
                size = 1 + random.nextInt(body.length() - at);
                chunks.append(Integer.toHexString(size))
                        .append("\r\n")
                        .append(body, at, at + size)
                        .append("\r\n");
            }
            return chunks + "0\r\n\r\n";
        }
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String gzip(String bytes) {
        ByteArrayOutputStream coded = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(coded)) {
            out.write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return coded.toString(StandardCharsets.ISO_8859_1);
    }

    private static String gunzip(String coded) {
        try (GZIPInputStream in =
                new GZIPInputStream(new ByteArrayInputStream(coded.getBytes(StandardCharsets.ISO_8859_1)))) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
