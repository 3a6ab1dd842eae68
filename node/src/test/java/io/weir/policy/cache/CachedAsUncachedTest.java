package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Scale;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random routes with random policies: whoever asks a gateway with a cache gets what one without gives, whoever asked before, whatever
 * the rules were then, through whatever version it was changed. {@code -Dweir.seed=N} repeats a run.
 */
@Tag("wire")
final class CachedAsUncachedTest {
    private static final int ROUNDS = Scale.of(20, 600);
    private static final int REQUESTS = 60;
    private static final Pattern CACHE = Pattern.compile("\\[ store, ");
    private static final List<String> HEADERS = List.of("X-A", "X-B", "X-C");

    /** Revisions by path, whatever the version. */
    private final Map<String, Integer> revisions = new ConcurrentHashMap<>();

    private final TestBackend backend = TestBackend.answering(this::answer);

    /** By which this client asks whether a copy still holds. */
    private record Copy(String tag, String body) {
        String condition() {
            return tag.isEmpty() ? "" : "If-None-Match: " + tag + "\r\n";
        }
    }

    private static final Copy NONE = new Copy("", "");

    private String answer(WireMessage request) {
        String resource = request.target().replaceAll("\\?.*", "").replace("/api/v2/", "/api/");
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            revisions.merge(resource, 1, Integer::sum);
            return "HTTP/1.1 204 No Content\r\n\r\n";
        }
        StringBuilder body = new StringBuilder("{\"target\":\"" + request.target() + "\",\"who\":\""
                + request.field("X-Consumer-Name").orElse("") + "\"");
        HEADERS.forEach(name -> body.append(",\"" + name.toLowerCase(java.util.Locale.ROOT) + "\":\""
                + request.field(name).orElse("") + "\""));
        body.append(",\"rev\":" + revisions.getOrDefault(resource, 0) + "}");
        String tag = "\"" + Integer.toHexString(body.toString().hashCode()) + "\"";
        String about = "Cache-Control: max-age=600\r\nVary: X-A, X-B, X-C\r\nETag: " + tag + "\r\n";
        return request.field("If-None-Match").orElse("").contains(tag)
                ? "HTTP/1.1 304 Not Modified\r\n" + about + "\r\n"
                : "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n" + about + "Content-Length: " + body.length()
                        + "\r\n\r\n" + (request.method().equals("HEAD") ? "" : body);
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Some of the choices, each once. */
    private static String some(Random random, String separator, String... choices) {
        List<String> chosen = new ArrayList<>();
        for (String choice : choices) {
            if (random.nextInt(3) == 0) {
                chosen.add(choice);
            }
        }
        return String.join(separator, chosen);
    }

    private String document(Random random) {
        String who = pick(
                random, "{ api-key: { header: X-Api-Key } }, { anonymous: {} }", "{ api-key: { header: X-Api-Key } }");
        String policies =
                "[ store, " + some(random, ", ", "who", "rewritten", "transformed", "edited", "compressed") + " ]";
        boolean known = policies.contains("who");
        String key =
                some(random, ", ", "query: [page, p]", "headers: [X-A]", known ? "consumer: true" : "cookies: [x]");
        String header = pick(random, "x-a", "x-b", "x-c");
        return """
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
                consumers:
                  - { name: ann, api-keys: [ { sha256: "%s" } ] }
                  - { name: bob, api-keys: [ { sha256: "%s" } ] }
                policies:
                  - { name: store, cache: { key: { %s } } }
                  - { name: who, authenticate: { any-of: [ %s ] } }
                  - name: rewritten
                    rewrite:
                      request: { headers: { %s }, query: { %s } }
                      response: [ { headers: { set: { X-Told: "{request.header.%s|none}" } } } ]
                  - { name: transformed, transform: { response: { body: [ { merge: { %s } } ] } } }
                  - { name: edited, headers: { request: { set: { X-C: "%d" } } } }
                  - { name: compressed, compress: { min-size: 1B } }
                routes: [ { name: plain, match: { path: /plain/** }, policies: %s, to: shop%s } ]
                apis:
                  - name: api
                    path: /api
                    policies: %s
                    versions:
                      - { name: v2, to: shop, default: true }
                      - { name: v1, adapt: { from: v2, request: [ %s ], response: [ %s ] } }
                """.formatted(
                backend.address(),
                Hashes.sha256("ann-key"),
                Hashes.sha256("bob-key"),
                key,
                who,
                pick(random, "rename: { X-A: X-B }", "set: { X-C: \"{request.header.x-a|-}\" }", "remove: [X-A]"),
                pick(random, "rename: { p: page }", "set: { q: \"{query.p|0}{request.header." + header + "|}\" }"),
                pick(random, "x-a", "x-b"),
                pick(random, "rev: null", "told: \"{request.header." + header + "|}\"", "asked: \"{query.p|}\""),
                random.nextInt(3),
                policies,
                pick(random, "", ", rewrite: { prefix: /plain, replacement: /" + pick(random, "one", "two") + " }"),
                policies,
                some(
                        random,
                        ", ",
                        "{ copy: { from: \"header:X-A\", to: \"query:page\" } }",
                        "{ rename: { from: \"header:X-B\", to: \"header:X-C\" } }",
                        "{ rename: { from: \"query:p\", to: \"query:page\" } }",
                        "{ compute: { at: \"query:z\", value: \"z{header:X-C}\" } }",
                        "{ path: { from: \"/{id}\", to: \"/things/{id}\" } }"),
                some(
                        random,
                        ", ",
                        "{ rename: { from: /rev, to: /revision } }",
                        "{ drop: /target }",
                        "{ set: { at: /form, value: " + random.nextInt(3) + " } }"));
    }

    private static String fields(Random random) {
        StringBuilder fields = new StringBuilder();
        for (String name : HEADERS) {
            if (random.nextInt(3) == 0) {
                fields.append(name + ": " + random.nextInt(2) + "\r\n");
            }
        }
        return fields
                + pick(random, "", "", "X-Api-Key: ann-key\r\n", "X-Api-Key: bob-key\r\n")
                + pick(random, "", "", "Accept-Encoding: gzip\r\n");
    }

    private static String told(WireMessage response) {
        return response.status() + " " + response.field("Content-Type").orElse("") + " "
                + response.field("X-Told").orElse("") + " "
                + response.field("Content-Encoding").orElse("");
    }

    /** The gateway's own problems name the request. */
    private static String body(WireMessage response) {
        String text = response.field("Content-Encoding").isEmpty() ? response.body() : Gzip.decoded(response.body());
        return text.replaceAll("\"requestId\":\"\\w+\"", "");
    }

    @Test
    void aCacheChangesNoResponse() {
        long seed = Long.getLong("weir.seed", 20_261_223L);
        int rounds = ROUNDS;
        String empty = "weir: 1\nlisteners: [ { name: public, address: 127.0.0.1:0 } ]\n";
        int hits = 0;
        int valid = 0;
        try (backend;
                TestGateway cached = TestGateway.start(empty);
                TestGateway plain = TestGateway.start(empty)) {
            Map<String, Copy> copies = new HashMap<>();
            for (int round = 0; round < rounds; round++) {
                Random random = new Random(seed + round);
                String document = document(random);
                if (!ConfigReader.read(document, "random.yaml").mistakes().isEmpty()) {
                    continue; // of policies that do not go together
                }
                valid++;
                cached.change(document);
                plain.change(CACHE.matcher(document).replaceAll("[ "));
                try (WireClient client = cached.client();
                        WireClient other = plain.client()) {
                    for (int i = 0; i < REQUESTS; i++) {
                        hits += ask(random, client, other, copies, "seed " + (seed + round) + ":\n" + document);
                    }
                }
            }
        }
        assertThat(valid).as("documents that are valid").isGreaterThan(rounds / 2);
        assertThat(hits).as("responses from the cache").isGreaterThan(rounds);
    }

    /** One request to both; 1: the cache had it. */
    private static int ask(
            Random random, WireClient cached, WireClient plain, Map<String, Copy> copies, String document) {
        String prefix = pick(random, "/plain/", "/api/", "/api/v1/", "/api/v2/");
        String family = prefix.substring(1, 2);
        boolean changes = random.nextInt(10) == 0;
        // What was changed is only told of the URL itself, not of others with a query (RFC 9111 §4.4).
        String path = changes || random.nextBoolean()
                ? prefix + family + pick(random, "1", "2")
                : prefix + family + pick(random, "x?p=1", "x?p=2", "x?page=1&p=1", "y?page=2");
        String fields = fields(random);
        if (changes) {
            cached.send("PUT " + path + " HTTP/1.1\r\nHost: example.com\r\nContent-Length: 0\r\n" + fields + "\r\n")
                    .answer();
            return 0;
        }
        Copy copy = random.nextBoolean() ? copies.getOrDefault(path + fields, NONE) : NONE;
        WireMessage got = cached.get(path, fields + copy.condition());
        WireMessage expected = plain.get(path, fields);
        String about = path + "\n" + fields + "\n" + document;
        if (got.status() == 304) {
            assertThat(copy.body).as("a copy that is said to hold: " + about).isEqualTo(body(expected));
        } else {
            assertThat(told(got)).as(about).isEqualTo(told(expected));
            assertThat(body(got)).as(about).isEqualTo(body(expected));
            got.field("ETag").ifPresent(tag -> copies.put(path + fields, new Copy(tag, body(got))));
        }
        return got.field("Cache-Status").orElse("").contains("; hit") ? 1 : 0;
    }
}
