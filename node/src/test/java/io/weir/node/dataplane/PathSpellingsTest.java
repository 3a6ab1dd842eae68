package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rule for a path holds for what backends take for the same path, and for nothing else. */
@ExtendWith(NoLeaks.class)
@TestInstance(Lifecycle.PER_CLASS)
@Tag("wire")
final class PathSpellingsTest {
    private static final String ROUTES = """
              - { name: admin, match: { path: "/app/admin/**" }, policies: [in, admins], to: backend }
              - { name: secret, match: { path: /app/secret }, policies: [in, admins], to: backend }
              - { name: item, match: { path: "/app/items/{id}" }, policies: [in, items], to: backend }
              - { name: rewritten, match: { path: "/i/**" }, respond: { status: 404 } }
              - { name: caret, match: { path: /app/a%%5Eb }, policies: [in, admins], to: backend }
              - { name: app, match: { path: "/app/**" }, to: backend }
              - { name: hidden, match: { path: "/files/hidden/**" }, respond: { status: 404 } }
              - { name: docs, match: { path: /files/docs }, redirect: { status: 308, location: /files/docs/ } }
              - { name: other, match: { path: "/files/other/**" }, policies: [elsewhere], to: backend }
              - { name: files, match: { path: "/files/**" }, policies: [in], to: backend }
              - { name: strict, match: { path: "/strict/**" }, to: strict }
              - { name: strict-admin, match: { path: "/strict/admin/**" }, policies: [in, admins], to: strict }
              - { name: orders, match: { path: "/orders/**" }, policies: [in], to: backend }
              - { name: all-orders, match: { path: /orders/all }, policies: [in], to: backend }
              - { name: rooms, match: { path: "/rooms/**" }, policies: [in], to: backend }
              - { name: suite, match: { path: /rooms/suite }, policies: [in], to: backend }
              - { name: club, match: { path: "/club/**" }, policies: [in, customers], to: backend }
              - { name: staff, match: { path: "/club/staff/**" }, policies: [in], to: backend }
              - { name: except, match: { path: "/n/**", not: [{ path: /n/admin/** }, { path: /n/Secret }] }, to: backend }
              - { name: folder, match: { path: "/f/**", not: { path: /f } }, to: backend }
              - { name: except-strict, match: { path: "/ns/**", not: { path: /ns/admin/** } }, to: strict }
              - { name: ruled, match: { path: "/e/**" }, policies: [not-admin], to: backend }
              - { name: ruled-strict, match: { path: "/es/**" }, policies: [not-admin], to: strict }
              - { name: listed, match: { path: "/l/**" }, policies: [listed], to: backend }
            plans: [{ name: free, routes: [orders, suite] }]
            apis:
              - name: shop
                path: /shop
                versioning: { by: path }
                versions:
                  - { name: v1, to: backend, default: true }
                  - { name: internal, to: backend, policies: [in, admins] }
            policies:
              - { name: in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: elsewhere, authenticate: { any-of: [{ api-key: { header: X-Other-Key } }] } }
              - { name: items, rewrite: { request: { path: "/i/{path.id}" } } }
              - { name: not-admin, authorize: { cel: "!request.path.contains('/admin/') && request.path != '/e/Secret'" } }
              - { name: listed, authorize: { cel: "request.path.startsWith('/l/API/') || request.path == '/l/health' || request.path.matches('^/l/orders/[A-Z]{3}[0-9]+$') || request.path.matches('^/l/[0-9]+/$')" } }
              - { name: admins, authorize: { group: admins } }
              - { name: customers, authorize: { group: portal } }
            consumers:
              - { name: boss, groups: [admins], api-keys: [{ sha256: %s }] }
              - { name: user, plan: free, api-keys: [{ sha256: %s }] }
            """.formatted(Hashes.sha256("boss"), Hashes.sha256("user"));

    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start() {
        backend = TestBackend.answering(request -> TestBackend.ok(request.target()));
        gateway = TestGateway.start(Documents.to(backend)
                .listener(AnyWire.LISTENER)
                .more(ROUTES)
                .toString()
                .replace("routes:\n", """
                          - name: strict
                            endpoints: ["%s"]
                            paths: { case: sensitive, trailing-slash: significant, encoded-slash: kept, parameters: significant }
                        routes:
                        """.formatted(backend.address())));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
    }

    @ParameterizedTest(name = "{0} by {1}: {2}")
    @CsvSource(
            delimiter = '|',
            value = {
                "/app/admin/x              | user | 403 | the rule itself",
                "/app/ADMIN/x              | user | 403 | for a backend that ignores case",
                "/app/ADMIN/x              |      | 401 | ",
                "/app/ADMIN/x              | boss | /app/ADMIN/x | who may pass the rule gets on as written",
                "/app/admin%2Fx            | user | 400 | for a backend that decodes first",
                "/app/admin%2fx            | boss | 400 | even who may: no rule fits the path as written",
                "/app%5Cadmin%5Cx          | user | 400 | a backslash separates segments on Windows",
                "/app/%2Fadmin/x           | user | 400 | an empty segment that decoding makes",
                "/app/.%2Fadmin/x          | user | 400 | a dot",
                "/orders/All               | user | 400 | no plan opens that route to portal customers",
                "/orders/all/              | user | 400 | the same with a slash",
                "/orders/Other/            | user | /orders/Other/ | the plan's own paths",
                "/club/Staff/x             | user | 400 | nor does the rule for their group",
                "/rooms/Suite/             | user | /rooms/Suite/ | the route of a plan takes its other spellings",
                "/app/a^b                  | user | 403 | a caret is its escape",
                "/app/a^b                  | boss | /app/a%5Eb | ",
                "/app/%41^/./^%2541?q=^    |      | /app/A%5E/%5E%2541?q=^ | decoded once, and the query stays",
                "/app/Secret               | user | 403 | an exact path",
                "/app/secret/              | user | 403 | a slash at its end",
                "/app/secret//             | user | 403 | several",
                "/app/SECRET/              | boss | /app/SECRET/ | both",
                "/app/secret%2F            | user | 400 | an encoded one",
                "/app/secret;x=1           | user | 400 | parameters that some servers take off",
                "/app/secret%3Bx           | user | 400 | encoded",
                "/app/%C5%BFecret          | user | 400 | a long s is a small form of S",
                "/app/files/a%2Fb          |      | /app/files/a%2Fb | no rule is for it: as written",
                "/app/Files/A%2FB;v=1/     |      | /app/Files/A%2FB;v=1/ | ",
                "/app/ITEMS/aB             | user | /i/aB | parameters of the stricter route are those of the path",
                "/files/HIDDEN/x           | user | 400 | a route that rejects all is a rule too",
                "/files/docs/              | user | /files/docs/ | a redirect is none",
                "/files/Other/x            | user | 400 | neither rule includes the other",
                "/shop/internal/x          |      | 401 | a version in the path",
                "/shop/Internal/x          |      | 401 | ",
                "/shop/internal%2Fx        |      | 400 | ",
                "/n/ADMIN/users            |      | 400 | match.not",
                "/n/admin%2Fusers          |      | 400 | ",
                "/n/secret/                |      | 400 | ",
                "/n/Other/                 |      | /n/Other/ | ",
                "/f/                       |      | /f/ | ",
                "/ns/ADMIN/x               |      | /ns/ADMIN/x | ",
                "/e/ADMIN/users            |      | 403 | an expression",
                "/e/admin%2Fusers          |      | 403 | ",
                "/e/admin;v=1/users        |      | 403 | ",
                "/e/admin                  |      | 403 | ",
                "/e/secret/                |      | 403 | ",
                "/e/Other/                 |      | /e/Other/ | ",
                "/es/ADMIN/x               |      | /es/ADMIN/x | ",
                "/l/API/Orders/            |      | /l/API/Orders/ | a rule admits its own spelling",
                "/l/API/                   |      | /l/API/ | ",
                "/l/12/                    |      | /l/12/ | a rule can ask for the slash",
                "/l/health                 |      | /l/health | ",
                "/l/orders/ABC1            |      | /l/orders/ABC1 | an id keeps its case",
                "/strict/ADMIN/x           |      | /strict/ADMIN/x | the backends tell these paths apart",
                "/strict/admin%2Fx         |      | /strict/admin%2Fx | ",
                "/strict/admin;x/y         |      | /strict/admin;x/y | ",
                "/strict/%61dmin/x         |      | 401 | what is the same for all",
            })
    void aRuleHoldsForEverySpelling(String path, String key, String expected, String why) {
        for (AnyWire wire : AnyWire.values()) {
            Message response = wire.ask(
                    gateway,
                    key == null ? Message.of("GET " + path, "") : Message.of("GET " + path, "", "X-Api-Key", key));
            assertThat(response.start().equals("200") ? response.body() : response.start())
                    .as("%s: %s", wire, why)
                    .isEqualTo(expected);
            if (expected.equals("400")) {
                assertThat(response.body()).contains("urn:weir:problem:ambiguous-path");
            }
        }
    }
}
