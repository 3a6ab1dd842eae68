package io.weir.node.routing;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Route.Action;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestHead;
import io.weir.policy.api.RouteMatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles the example that {@code ./weir demo} runs with, and small documents for what it has not. */
final class SnapshotCompilerTest {
    private final List<Policy.RateLimit> limits = new ArrayList<>();
    private final EndpointStatuses statuses = new EndpointStatuses();
    private final SnapshotCompiler compiler = new SnapshotCompiler(AuthFakes.asking(
                    _ -> new CompletableFuture<>(), _ -> new byte[] {1}, Revocations.NONE, Runnable::run)
            .apply(FakePorts.compiler(
                    statuses,
                    new Limiter.Limiters() {
                        @Override
                        public Limiter of(Policy.RateLimit policy) {
                            return limiter(policy);
                        }

                        @Override
                        public Limiter quota(Policy.RateLimit policy) {
                            return limiter(policy);
                        }
                    },
                    HostResolver.NONE)));
    private final RouteMatch match = new RouteMatch();

    @ParameterizedTest(name = "{0} {1}: {2} with {3}")
    @CsvSource({
        "GET,  /hello/you,       hello,     StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /sticky/x,        sticky,    StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /learned/x,       learned,   StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter StickyFilter",
        "POST, /limited/x,       limited,   StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter RateLimitFilter UnmarkingFilter",
        "GET,  /private/x,       private,   CorsFilter StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter RequestLimitsFilter"
                + " AuthenticateFilter AuthorizeFilter GrantFilter RateLimitFilter UnmarkingFilter",
        "GET,  /portal/,         portal,    VisitorFilter StripIdentityHeadersFilter UnknownPathFilter AuthenticateFilter UnmarkingFilter PortalFilter",
        "GET,  /canary/x,        canary,    StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "POST, /canary/x,        none,      ''",
        "GET,  /shop/x,          shop,      StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /old/x,           old,       StripIdentityHeadersFilter UnmarkingFilter",
        "HEAD, /ping,            ping,      StripIdentityHeadersFilter UnmarkingFilter",
        "GET,  /ping/x,          none,      ''",
        "GET,  /orders/v1/7,     orders/v1, StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /orders/v2/7,     orders/v2, StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /orders/v3/7,     orders/v2, StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /orders,          orders/v2, StripIdentityHeadersFilter StripOtherCredentialsFilter RefererFilter UnmarkingFilter",
        "GET,  /nothing,         none,      ''",
    })
    @NeedsFeature(PORTAL)
    void theExampleRoutes(String method, String path, String expected, String filters) throws IOException {
        RoutePlan plan = find(example(), method + " " + path + " HTTP/1.1\r\nHost: localhost");
        assertThat(plan == null ? "none" : plan.name()).isEqualTo(expected);
        if (plan != null) {
            assertThat(filters(plan)).isEqualTo(filters);
        }
    }

    @Test
    void routesShareWhatIsEqualBetweenThem() {
        Snapshot snapshot = compiler.compile(1, "", read("""
                weir: 1
                upstreams: [{ name: u, endpoints: [127.0.0.1:80] }]
                policies:
                  - { name: limit, rate-limit: { key: address, rate: 5/s, burst: 5 } }
                  - { name: each, rate-limit: { key: route, rate: 5/s, burst: 5 } }
                  - { name: fields, headers: { response: { remove: [Server] } } }
                routes:
                  - { name: a, match: { path: /a }, policies: [limit, fields], to: u }
                  - { name: b, match: { path: /b }, policies: [limit, fields], to: u }
                  - { name: c, match: { path: /c }, policies: [each], to: u }
                  - { name: d, match: { path: /d }, policies: [each], to: u }
                """));
        RoutePlan a = Objects.requireNonNull(find(snapshot, "GET /a"));
        RoutePlan b = Objects.requireNonNull(find(snapshot, "GET /b"));
        assertThat(b.filters()).isSameAs(a.filters());
        assertThat(b.targets()).isSameAs(a.targets());
        assertThat(b.edits().response()).isSameAs(a.edits().response());
        assertThat(Objects.requireNonNull(find(snapshot, "GET /c")).filters())
                .as("a bucket of its own for each route")
                .isNotSameAs(Objects.requireNonNull(find(snapshot, "GET /d")).filters());
    }

    @Test
    @NeedsFeature(PORTAL)
    void theExampleIsCompiledWhole() throws IOException {
        Snapshot snapshot = example();
        assertThat(snapshot.revision()).isEqualTo(3);
        assertThat(snapshot.listeners()).extracting(Listener::name).containsExactly("public", "secure");
        assertThat(snapshot.upstreams()).containsOnlyKeys("demo", "demo-cookie", "demo-learned", "demo-next");
        assertThat(snapshot.upstreams().values()).extracting(UpstreamPlan::id).containsExactlyInAnyOrder(0, 1, 2, 3);
        assertThat(limits)
                .extracting(Policy.RateLimit::name)
                .as("beside those for guesses")
                .startsWith("five-a-second", "per-consumer");

        RoutePlan old = Objects.requireNonNull(find(snapshot, "GET /orders/v1/7"));
        assertThat(new String(old.edits().responseLines(), StandardCharsets.US_ASCII))
                .contains("Deprecation: @")
                .contains("Sunset: Tue, 01 Jun 2027")
                .contains("</orders/v2>; rel=\"successor-version\"");
        assertThat(Objects.requireNonNull(find(snapshot, "GET /hello/x"))
                        .edits()
                        .response()
                        .remove())
                .containsExactly("Server");
        RoutePlan canary = Objects.requireNonNull(find(snapshot, "GET /canary/x"));
        assertThat(canary.targets().cumulative()).containsExactly(90, 100);
        assertThat(Objects.requireNonNull(find(snapshot, "GET /old/x")).action())
                .isEqualTo(new Action.Redirect(308, "/hello/new", Optional.empty(), Map.of()));
    }

    @Test
    void statusesSurviveRevisionsAndNamesThatAreUnknownAreLeftUnresolved() {
        GatewayConfig document = read("""
                weir: 1
                upstreams:
                  - name: u
                    endpoints: [known.example:80, unknown.example:80]
                """);
        SnapshotCompiler picky = new SnapshotCompiler(FakePorts.compiler(
                statuses,
                this::limiter,
                host -> host.startsWith("known") ? List.of(HostResolver.Address.of("127.0.0.1")) : List.of()));
        UpstreamPlan first = upstream(picky.compile(1, "", document));
        UpstreamPlan second = upstream(picky.compile(2, "", document));
        assertThat(first.endpoints()[0].isUnresolved()).isFalse();
        assertThat(first.endpoints()[1].isUnresolved()).isTrue();
        assertThat(second.endpoints()[0].status()).isSameAs(first.endpoints()[0].status());
    }

    @ParameterizedTest(name = "{0} with {1}: {2}, as {3}")
    @CsvSource({
        "/a/x,           X-Version: v1, api/v1,              named",
        "/a/x,           X-Other: x,    api/v2,              the default",
        "/a,             X-Version: v1, api/v1,              the api's path itself",
        "/a/x,           X-Version: v9, api/unknown-version, a version that does not exist",
        "/ab,            X-Version: v1, none,                another path",
    })
    void versionsInAField(String path, String field, String expected, String reason) {
        Snapshot snapshot = compiler.compile(1, "", read("""
                weir: 1
                upstreams: [ { name: u, endpoints: ["127.0.0.1:1"] } ]
                apis:
                  - name: api
                    path: /a
                    versioning: { by: "header:X-Version" }
                    versions: [ { name: v1, to: u }, { name: v2, to: u, default: true } ]
                """));
        RoutePlan plan = find(snapshot, "GET " + path + " HTTP/1.1\r\n" + field);
        assertThat(plan == null ? "none" : plan.name()).as(reason).isEqualTo(expected);
        if (expected.endsWith("unknown-version")) {
            assertThat(filters(Objects.requireNonNull(plan))).isEqualTo("DenyFilter");
        }
    }

    @Test
    void filtersHaveOneOrderWhateverTheDocumentsIs() {
        Snapshot snapshot = compiler.compile(1, "", read("""
                weir: 1
                upstreams: [ { name: u, endpoints: ["127.0.0.1:1"], sticky: { learned: "header:X-S" } } ]
                policies:
                  - { name: limit, rate-limit: { key: consumer, rate: 1/s, burst: 1 } }
                  - { name: gold, authorize: { groups: [gold] } }
                  - { name: known, authenticate: { any-of: [ { api-key: { header: X-K } } ] } }
                routes:
                  - { name: r, match: { path: / }, policies: [limit, gold, known], to: u }
                """));
        assertThat(filters(Objects.requireNonNull(find(snapshot, "GET /"))))
                .isEqualTo(
                        "StripIdentityHeadersFilter AuthenticateFilter AuthorizeFilter GrantFilter RateLimitFilter StickyFilter");
    }

    private Snapshot example() throws IOException {
        Path file = Repository.path("examples/weir.yaml");
        return compiler.compile(3, "hash", read(Files.readString(file)));
    }

    @Test
    void aLaterRevisionHasItsOwnPathsAndGuards() {
        String open = """
        weir: 1
        upstreams: [{ name: u, endpoints: [127.0.0.1:80] }]
        policies: [{ name: key, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }]
        routes:
          - { name: all, match: { path: /** }, to: u }
          - { name: admin, match: { path: /admin }, policies: [], to: u }
        """;
        String guarded = open.replace("[]", "[key]");
        List<Snapshot> revisions = Stream.of(
                        open,
                        guarded,
                        guarded.replace("name: admin", "name: staff"),
                        guarded.replace("/admin", "/staff"))
                .map(text -> compiler.compile(1, "", read(text)))
                .toList();

        assertThat(revisions)
                .map(revision -> Objects.requireNonNull(find(revision, "GET /ADMIN HTTP/1.1\r\nHost: a"))
                        .name())
                .containsExactly("all", "admin", "staff", "all");
    }

    private static GatewayConfig read(String text) {
        return ConfigReader.read(text, "test.yaml").orThrow();
    }

    private @Nullable RoutePlan find(Snapshot snapshot, String head) {
        return snapshot.routing().match(TestHead.of(head), match);
    }

    private static UpstreamPlan upstream(Snapshot snapshot) {
        return Objects.requireNonNull(snapshot.upstreams().get("u"));
    }

    private static String filters(RoutePlan plan) {
        return String.join(
                " ",
                Arrays.stream(plan.filters())
                        .map(filter -> filter.getClass().getSimpleName())
                        .toList());
    }

    private Limiter limiter(Policy.RateLimit policy) {
        limits.add(policy);
        return new Limiter() {
            @Override
            public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
                return Admission.ADMITTED;
            }

            @Override
            public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
                throw new AssertionError("nothing is asked when compiling");
            }
        };
    }
}
