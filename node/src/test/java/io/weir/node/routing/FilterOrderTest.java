package io.weir.node.routing;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestHead;
import io.weir.policy.api.RouteMatch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of filters is a matter of security: it does not depend on the order in the configuration. */
class FilterOrderTest {
    private static final String EVERY_POLICY = """
            weir: 1
            upstreams: [{ name: u, endpoints: ["127.0.0.1:1"], sticky: { learned: "header:X-S" } }]
            policies:
              - { name: security-headers, security-headers: {} }
              - { name: budget, budget: { key: route, balance: 1, prices: { m: { input: 1, output: 1 } } } }
              - { name: models, models: { routes: [{ model: m, to: u }] } }
              - { name: idempotency, idempotency: {} }
              - { name: fault, fault: { abort: 503 } }
              - { name: compress, compress: {} }
              - { name: add-headers, add-headers: { response: { X-A: b } } }
              - { name: nginx-headers, nginx-headers: {} }
              - { name: headers, headers: { response: { remove: [Server] } } }
              - { name: transcode, transcode: { descriptors: "file:../features/grpc/src/test/resources/grpc/library.pb", services: [weir.test.Library] } }
              - { name: rewrite, rewrite: { request: { method: POST } } }
              - { name: transform, transform: { request: { accept: [application/xml] } } }
              - { name: cache, cache: {} }
              - { name: graphql, graphql: {} }
              - { name: waf, waf: { rules: [SecRuleEngine On], responses: true, workers: 1 } }
              - { name: validate, validate: { json: {} } }
              - { name: decompress, decompress: {} }
              - { name: rate-limit, rate-limit: { key: address, rate: 5/s } }
              - { name: route-limit, rate-limit: { key: route, rate: 5/s } }
              - { name: concurrency, concurrency: { key: address, max: 5 } }
              - { name: ext-authz, ext-authz: { upstream: u } }
              - { name: authorize, authorize: { cel: "mcp.tool != 'drop'" } }
              - { name: mcp, mcp: {} }
              - { name: authenticate, authenticate: { any-of: [{ api-key: { query: key } }] } }
              - { name: csrf, csrf: {} }
              - { name: websocket, websocket: {} }
              - { name: upgrade, upgrade: { protocols: [tcp] } }
              - { name: accel-redirect, accel-redirect: {} }
              - { name: request-limits, request-limits: { body: 1MiB } }
              - { name: address, address: { allow: [10.0.0.0/8] } }
              - { name: hsts, hsts: {} }
              - { name: https-redirect, https-redirect: {} }
              - { name: grpc-web, grpc-web: {} }
              - { name: cors, cors: { origins: ["https://app.example.com"] } }
              - { name: request-id, request-id: {} }
              - { name: maintenance, maintenance: {} }
              - { name: ban, ban: { on: 404 } }
              - { name: errors, errors: { pages: [{ body: sorry }] } }
            routes:
              - { name: r, match: { path: / }, to: u }
              - { name: other, match: { path: /other }, to: u }
            """;

    private static final String VERSIONS = """
            weir: 1
            defaults: { authorize: deny }
            upstreams: [{ name: u, endpoints: ["127.0.0.1:1"] }]
            policies:
              - { name: compress, compress: {} }
              - { name: rewrite, rewrite: { request: { headers: { set: { X-A: b } } } } }
              - { name: transform, transform: { request: { accept: [application/xml] } } }
              - { name: cors, cors: { origins: ["https://app.example.com"] } }
            apis:
              - name: api
                path: /a
                versioning: { by: "header:X-Version" }
                policies: [compress, cors]
                versions:
                  - { name: v1, adapt: { from: v2, request: [{ rename: { from: /a, to: /b } }] } }
                  - { name: v2, to: u, default: true, policies: [rewrite, transform] }
            """;

    @Test
    @Tag("process") // compiling the firewall starts its engine
    @NeedsFeature(MODELS)
    void aRouteWithEveryPolicy() {
        GatewayConfig read = read(EVERY_POLICY);
        assertThat(read.policies())
                .extracting(PolicyKind::of)
                .as("every kind is in the configuration above")
                .containsAll(PolicyKind.all().stream()
                        .filter(kind -> !kind.has(PolicyKind.Rule.TARGET))
                        .toList());
        List<String> policies = read.policies().stream().map(Policy::name).toList();
        Route first = read.routes().get(0);
        // No configuration may have all of them on one route; the order holds for each that has some.
        Route full = new Route(
                first.name(),
                first.match(),
                policies,
                first.action(),
                first.rewrite(),
                first.request(),
                first.response());
        GatewayConfig document = new GatewayConfig(
                read.listeners(),
                read.upstreams(),
                read.policies(),
                read.apis(),
                List.of(full, read.routes().get(1)),
                read.consumers(),
                read.certificates(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                read.defaults());

        assertThat(filters(document, "GET /"))
                .isEqualTo(
                        "RequestIdFilter ErrorPagesFilter ModelErrors ModelErrors AddHeadersFilter CorsFilter WebCallFilter HttpsRedirectFilter HstsFilter MaintenanceFilter BanFilter StripIdentityHeadersFilter RefererFilter NginxHeadersFilter"
                                + " AddressFilter RequestLimitsFilter WebSocketFilter UpgradeFilter CsrfFilter McpOriginFilter AuthenticateFilter DecompressFilter McpFilter AuthorizeFilter ExtAuthzFilter GrantFilter"
                                + " ConcurrencyFilter RateLimitFilter RateLimitFilter WafFilter FingerprintFilter JsonValidationFilter GraphqlFilter CacheFilter"
                                + " CompressFilter WebBodyFilter UnmarkingFilter WafResponseFilter TransformFilter RewriteFilter TranscodeFilter"
                                + " UpgradeBodyFilter AccelRedirectFilter FaultFilter IdempotencyFilter ModelsFilter ModelListFilter BudgetFilter QuestionFilter ToolListFilter StickyFilter");
        assertThat(filters(document, "GET /other"))
                .as("beside it")
                .isEqualTo(
                        "StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter StickyFilter");
    }

    @Test
    void aVersionThatIsAdaptedToAnotherOne() {
        assertThat(filters(read(VERSIONS), "GET /a/x HTTP/1.1\r\nX-Version: v1"))
                .isEqualTo("VersionNameFilter CorsFilter DenyFilter CompressFilter UnmarkingFilter AdaptFilter"
                        + " TransformFilter RewriteFilter");
        assertThat(filters(read(VERSIONS), "GET /a/x HTTP/1.1\r\nX-Version: v2"))
                .isEqualTo("VersionNameFilter CorsFilter DenyFilter CompressFilter UnmarkingFilter TransformFilter"
                        + " RewriteFilter");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api-key: { header: X-Key }    | consumer | route          | RateLimitFilter ConcurrencyFilter
            api-key: { header: X-Key }    | consumer | consumer       | ConcurrencyFilter RateLimitFilter
            api-key: { header: X-Key }    | consumer | address        | RateLimitFilter ConcurrencyFilter
            anonymous: { consumer: guest} | address  | consumer       | RateLimitFilter ConcurrencyFilter
            api-key: { header: X-Key }    | route    | all            | RateLimitFilter ConcurrencyFilter
            api-key: { header: X-Key }    | address  | route, address | ConcurrencyFilter RateLimitFilter
            """)
    void limitsThatFewerCallersShareComeFirst(String credential, String rate, String slots, String order) {
        String text = """
                weir: 1
                upstreams: [{ name: u, endpoints: ["127.0.0.1:1"] }]
                consumers: [{ name: guest }]
                policies:
                  - { name: login, authenticate: { any-of: [{ api-key: { query: key } }, { %s }] } }
                  - { name: rate, rate-limit: { key: [%s], rate: 5/s } }
                  - { name: slots, concurrency: { key: [%s], max: 5 } }
                routes: [{ name: r, policies: [login, slots, rate], to: u }]
                """;
        assertThat(filters(read(text.formatted(credential, rate, slots)), "GET /"))
                .contains(order);
    }

    private static GatewayConfig read(String text) {
        return ConfigReader.read(text, "test.yaml").orThrow();
    }

    private static String filters(GatewayConfig document, String head) {
        SnapshotCompiler compiler = new SnapshotCompiler(
                FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE));
        return Arrays.stream(Objects.requireNonNull(
                                compiler.compile(1, "", document).routing().match(TestHead.of(head), new RouteMatch()))
                        .filters())
                .map(filter -> filter.getClass().getSimpleName())
                .collect(Collectors.joining(" "));
    }
}
