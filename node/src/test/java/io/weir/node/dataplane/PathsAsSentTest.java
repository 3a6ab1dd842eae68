package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code paths.forward: as-sent} keeps the client's spelling, unless a backend could read it as another route's path. */
@ExtendWith(NoLeaks.class)
@TestInstance(Lifecycle.PER_CLASS)
@Tag("wire")
final class PathsAsSentTest {
    private static final String CONFIGURATION = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0", protocols: [http/1.1, h2c] }]
            upstreams:
              - { name: store, endpoints: ["BACKEND"], paths: { forward: as-sent } }
              - name: literal
                endpoints: ["BACKEND"]
                paths: { forward: as-sent, encoded-slash: kept, parameters: significant }
              - { name: app, endpoints: ["BACKEND"] }
              - { name: slashes, endpoints: ["BACKEND"], paths: { forward: as-sent, trailing-slash: significant } }
            policies:
              - { name: closed, address: { allow: [192.0.2.1] } }
              - { name: by-path, authorize: { cel: "request.path.startsWith('/ruled/open/')" } }
              - { name: open, authorize: { anyone: true } }
              - { name: moved, rewrite: { request: { path: "/new/{path.**}" } } }
              - { name: stored, cache: {} }
            routes:
              - { name: b, match: { path: "/b/**" }, to: store }
              - { name: b-put, match: { path: "/b/uploads/**", methods: [PUT] }, policies: [closed], to: store }
              - { name: b-elsewhere, match: { hosts: [other.test], path: "/b/x/**" }, policies: [closed], to: store }
              - { name: f, match: { path: "/f/**" }, to: store }
              - { name: f-secret, match: { path: "/f/secret/**" }, policies: [closed], to: store }
              - { name: u, match: { path: "/u/**" }, to: store }
              - { name: u-keys, match: { path: "/u/{user}/keys" }, policies: [closed], to: store }
              - { name: item, match: { path: "/item/{id}" }, to: store }
              - { name: literal, match: { path: "/literal/**" }, to: literal }
              - { name: stripped, match: { path: "/s/**" }, policies: [open], path-rewrite: { strip-prefix: /s }, to: store }
              - { name: ruled, match: { path: "/ruled/**" }, policies: [by-path], to: store }
              - { name: moved, match: { path: "/moved/**" }, policies: [moved], to: store }
              - { name: mixed, match: { path: "/mixed/**" }, to: [{ upstream: store }, { upstream: app }] }
              - { name: cached, match: { path: "/cached/**" }, policies: [stored], to: store }
              - { name: t, match: { path: "/t/**" }, to: slashes }
              - { name: t-secret, match: { path: /t/secret }, policies: [closed], to: slashes }
              - { name: app, match: { path: "/app/**" }, to: app }
              - { name: rest, policies: [closed], to: store }
            """;

    /** What servers do to a path, in any order. */
    private static final List<UnaryOperator<String>> STEPS = List.of(
            path -> path.replaceAll("(?i)%2e", "."),
            path -> path.replace("%73", "s").replace("%66", "f"),
            path -> path.replaceAll("(?i)%2f", "/"),
            path -> path.replaceAll("(?i)%5c", "/"),
            path -> path.replaceAll("(?i)%3b", ";"),
            path -> path.replaceAll(";[^/]*", ""),
            path -> path.replaceAll("//+", "/"),
            path -> path.replaceFirst("^//[^/]*", ""),
            PathsAsSentTest::resolved);

    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start() {
        backend = TestBackend.answering(
                request -> TestBackend.ok(request.target()).replaceFirst("\r\n", "\r\nCache-Control: max-age=600\r\n"));
        gateway = TestGateway.start(CONFIGURATION.replace("BACKEND", backend.address()));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            /t/open/.             | same
            /t/secret/.           | 400
            /b/./x                | same
            /b/d/./x?a=%2f        | same
            /b/d/../y             | same
            /b/d/..;x             | same
            /b/d%5C..%5Ce         | same
            /b//x/%7eu%2fv        | same
            /b/../b/x             | 400
            /b/..;x               | 400
            /b/..%2Fadmin         | 400
            /b/a%2Fb/../../b/x    | 400
            /b/d//../../b/x       | 400
            /b/../../x            | 400
            /./b/x                | 400
            //b/x                 | 400
            /%62/x                | 400
            /admin/../b/x         | 400
            /f/./x                | same
            /f/a%7Eb              | same
            /f/a/d/../y           | same
            /f/secret/../y        | 400
            /f/d/..%2Fsecret/x    | 400
            /f/d/../secret/x      | 400
            /f/%73ecret/x         | 403
            /u/./keys             | 400
            /item/a%7Eb           | same
            /item/./a             | 400
            /literal/..;x         | same
            /literal/..%2F..%2Fx  | same
            /literal/../literal/x | 400
            /s/d/../%7e           | /d/../%7e
            /s/.                  | /.
            /ruled/open/a%2fb     | same
            /ruled/x/../open/a    | 400
            /moved/d/../y         | /new/y
            /moved/d/..;x         | 400
            /mixed/d/../y         | /mixed/y
            /mixed/d/..;x         | 400
            /app/d/../%7e         | /app/~
            /app/d/..;x           | 400
            /app/..;x/../y        | 400
            """)
    void forwardsOnlyWhatNoBackendCanReadAsAnotherRoute(String target, String expected) {
        for (AnyWire wire : AnyWire.values()) {
            Message response = wire.ask(gateway, Message.of("GET " + target, ""));
            assertThat(response.start().equals("200") ? response.body() : response.start())
                    .as("%s", wire)
                    .isEqualTo(expected.equals("same") ? target : expected);
        }
    }

    @Test
    void eachSpellingHasItsOwnCachedResponse() {
        List<String> paths = List.of("/cached/d/../y", "/cached/y", "/cached/./y", "/cached/d/..;y");
        try (WireClient client = gateway.client()) {
            for (int round = 0; round < 2; round++) {
                paths.forEach(path -> assertThat(client.get(path, "").body()).isEqualTo(path));
            }
        }
        assertThat(backend.requests().stream().map(WireMessage::target).filter(paths::contains))
                .containsExactlyElementsOf(paths);
    }

    @Test
    void aChangeInvalidatesEverySpelling() {
        String spelling = "/cached/./changed";
        try (WireClient client = gateway.client()) {
            client.get(spelling, "");
            assertThat(client.get(spelling, "").cacheStatus()).contains("hit");
            client.send("DELETE /cached/%63hanged HTTP/1.1\r\nHost: example.com\r\n\r\n")
                    .answer();
            assertThat(client.get(spelling, "").cacheStatus()).doesNotContain("hit");
        }
    }

    @Test
    void noReadingOfAForwardedPathLeavesItsRoute() {
        List<String> names = List.of(
                "d", "e", "d", "secret", "%73ecret", "..", "..", ".", "", "%2e%2E", "..;x", "..%3B", ";x", "d;x");
        List<String> separators = List.of("/", "/", "/", "/", "%2F", "%5c");
        Random random = new Random(1);
        int climbing = 0;
        for (int i = 0; i < 1500; i++) {
            StringBuilder path = new StringBuilder(random.nextBoolean() ? "/f/d" : "/f");
            for (int segments = 1 + random.nextInt(5); segments > 0; segments--) {
                path.append(separators.get(random.nextInt(separators.size())))
                        .append(names.get(random.nextInt(names.size())));
            }
            try (WireClient client = gateway.client()) {
                WireMessage response = client.get(path.toString(), "");
                if (response.status() == 200) {
                    assertThat(response.body()).isEqualTo(path.toString());
                    assertThat(readings(response.body())).as("%s", path).noneMatch(PathsAsSentTest::isProtected);
                    climbing += path.indexOf("..") >= 0 ? 1 : 0;
                }
            }
        }
        assertThat(climbing).isGreaterThan(30);
    }

    private static boolean isProtected(String path) {
        return !path.matches("/f(/.*)?") || path.matches("/f/secret(/.*)?");
    }

    private static Set<String> readings(String path) {
        Set<String> found = new LinkedHashSet<>(List.of(path));
        for (Deque<String> open = new ArrayDeque<>(found); !open.isEmpty(); ) {
            String next = open.remove();
            STEPS.stream().map(step -> step.apply(next)).filter(found::add).forEach(open::add);
        }
        return found;
    }

    private static String resolved(String path) {
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : path.replaceFirst("^/", "").split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.equals(".")) {
                segments.add(segment);
            }
        }
        return "/" + String.join("/", segments);
    }
}
