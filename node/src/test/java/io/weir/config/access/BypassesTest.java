package io.weir.config.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.config.parse.RevisionReader;
import io.weir.config.parse.StoredMistakes;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BypassesTest {
    private static final String BASE = """
            weir: 1
            listeners: [{name: public, address: "127.0.0.1:8080"}, {name: inner, address: "127.0.0.1:8081"}]
            upstreams: [{name: app, endpoints: ["127.0.0.1:9001"]}, {name: next, endpoints: ["127.0.0.1:9002"]}]
            policies:
              - {name: key, authenticate: {any-of: [{api-key: {header: X-Key}}]}}
              - {name: other-key, authenticate: {any-of: [{api-key: {query: key}}]}}
              - {name: staff, authorize: {group: staff}}
              - {name: writers, authorize: {any-of: [{method: GET}, {group: staff}]}}
              - {name: open, authorize: {anyone: true}}
              - {name: rest, rewrite: {request: {path: "/{match.1}"}}}
              - {name: office, address: {allow: [10.0.0.0/16]}}
              - {name: abusers, address: {deny: [192.0.2.0/24]}}
              - {name: limit, rate-limit: {key: address, rate: 10/s}}
            routes:
            """;
    private static final String SHOP = "  - {name: shop, match: {path: /shop/**}, policies: [key], to: app}\n";
    private static final String CANARY = "  - {name: way, match: {path: /shop/**, headers: [X-Canary]}, to: next}\n";

    private static Configuration stored(String text) {
        return new Configuration(text, ConfigReader.readTolerantly(text, "main").orThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {path: /shop/**}, policies: [key]          | {path: /shop/**, headers: [X-Canary]}, to: next                         | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {path: /shop/cart/**, cookies: [beta]}, policies: [limit], to: next     | `policies: [limit, key]`
            {path: /shop/**}, policies: [key, staff]   | {path: /shop/**, query: [beta]}, policies: [other-key], to: next        | `policies: [key, staff]`
            {path: /shop/**}, policies: [key, writers] | {path: /shop/**, query: [beta]}, policies: [key], to: next              | `policies: [key, writers]`
            {path: /shop/**}, policies: [office]       | {path: /shop/**, query: [beta]}, policies: [abusers], to: next          | office]`
            {path: /shop/**, methods: [POST]}, policies: [key] | {path: /shop/**, query: [beta]}, to: next                       | `policies: [key]`
            {path: /shop/**, query: [v2]}, policies: [key]     | {path: /shop/**, query: [beta, v2]}, to: next                   | `policies: [key]`
            {path: {regex: '^/s/.'}}, policies: [key]          | {path: {regex: '^/s/.'}, query: [beta]}, to: next               | `policies: [key]`
            {hosts: ['*.test']}, policies: [key]       | {hosts: [a.b.test], query: [beta]}, to: next                            | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {path: /pub/**}, path-rewrite: {strip-prefix: /pub}, to: app            | a route for /pub/shop/** with `policies: [key]`
            {path: /shop/**}, policies: [key, staff]   | {path: /pub/**}, policies: [key, writers], path-rewrite: {strip-prefix: /pub}, to: app | a route for /pub/shop/**
            {path: /shop/**}, policies: [key]          | {path: /old/**}, path-rewrite: {prefix: /old, replacement: /shop/a}, to: app | `policies: [key]`
            {path: /api/**}, policies: [key], path-rewrite: {strip-prefix: /api} | {path: /**}, to: app                          | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {path: /shop/**, uri: {regex: 'beta=1'}}, to: next                      | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {path: /shop/**, not: {cookies: [stable]}}, to: next                    | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {headers: [X-Canary]}, priority: 1, to: next                            | the priority of this one, and with `policies: [key]`
            {path: /shop/**}, policies: [key]          | {hosts: [a.test], headers: [X-Canary]}, to: next                        | the priority of this one, and with `policies: [key]`
            {path: /shop/**}, policies: [key]          | {path: {regex: '^/(?:en)/(.*)$'}}, policies: [rest], to: app            | `policies: [rest, key]`
            {path: /shop/**}, policies: [key]          | {headers: [X], not: {path: /shop/a/**}}, priority: 1, to: next          | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {headers: [X], path: {regex: '^/[a-z]+/'}}, priority: 1, to: next       | `policies: [key]`
            {path: /shop/**}, policies: [key]          | {headers: [X], not: {path: /shop/**}}, priority: 1, to: next            |
            {path: /shop/**}, policies: [key]          | {headers: [X], path: {regex: '^/[a-z]{2}/'}}, priority: 1, to: next     |
            {path: /shop/**}, policies: [key]          | {path: /shop/**, uri: {regex: '[.]css$'}}, to: app                      |
            {path: /shop/**}, policies: [key]          | {headers: [X-Canary]}, to: next                                         |
            {path: /shop/**}, policies: [key]          | {path: /shop/health}, to: app                                            |
            {path: /**}, policies: [key]               | {path: /login}, to: next                                                |
            {path: /shop/**}, policies: [key]          | {path: /shop/hook, headers: [Signature]}, to: app                       |
            {path: /shop/**}, policies: [key]          | {path: /shop/**, headers: [X-Canary]}, policies: [open], to: next       |
            {path: /shop/**}, policies: [key, limit]   | {path: /shop/**, headers: [X-Canary]}, policies: [key], to: next        |
            {path: /shop/**}, policies: [key]          | {path: /shop/**, query: [key]}, policies: [other-key], to: app          |
            {path: /shop/**}, policies: [key]          | {path: /shop/**, query: [beta], address: 10.0.0.0/8}, to: next          |
            {path: /shop/**, methods: [POST]}, policies: [key] | {path: /shop/**, methods: [GET], query: [beta]}, to: next       |
            {path: /shop/**}, policies: [key]          | {path: /pub/**}, policies: [open], path-rewrite: {strip-prefix: /pub}, to: app |
            {path: /shop/**}, policies: [key]          | {path: /pub/**}, path-rewrite: {strip-prefix: /pub}, to: next           |
            {path: /shop/**}, policies: [key]          | {path: /b2b/**}, policies: [other-key], path-rewrite: {prefix: /b2b, replacement: /shop}, to: app |
            {path: /shop/**, listeners: [public]}, policies: [key] | {path: /in/**, listeners: [inner]}, path-rewrite: {strip-prefix: /in}, to: app |
            {path: /api/**}, policies: [key], path-rewrite: {strip-prefix: /api} | {path: /api/health}, path-rewrite: {strip-prefix: /api}, to: app |
            {path: /api/**}, policies: [key], path-rewrite: {strip-prefix: /api} | {path: /login}, to: app                       |
            {path: /api/admin/**}, policies: [key], path-rewrite: {strip-prefix: /api} | {path: /api/**}, path-rewrite: {strip-prefix: /api}, to: app |
            {hosts: [a.test], path: /api/**}, policies: [key], path-rewrite: {strip-prefix: /api} | {hosts: [b.test], path: /v1/**}, path-rewrite: {strip-prefix: /v1}, to: app |
            """)
    void aWayAroundAGuardIsRejectedWithTheLineToAdd(String guarded, String way, @Nullable String line) {
        String text = BASE + "  - {name: shop, match: " + guarded + ", to: app}\n  - {name: way, match: " + way + "}\n";

        assertThat(ConfigReader.read(text, "weir.yaml").mistakes())
                .hasSize(line == null ? 0 : 1)
                .allMatch(mistake -> mistake.line() == 16
                        && mistake.expected().contains(String.valueOf(line))
                        && mistake.expected().contains("authorize: { anyone: true }"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ;                                              ; true
            {regex: '^/(en|de)(/.*)?$'}       ; /{match.2}           ;                                              ; true
            {regex: '(?i)^/[a-z]{2}/(?P<a>.+)'} ; /{match.a}         ;                                              ; true
            {regex: '^/x/([^/]+)/([^/]+)$'}   ; /{match.2}/{match.1} ;                                              ; true
            {regex: '^/x/([a-z]+)$'}          ; /sh{match.1}         ;                                              ; true
            {regex: '/x/(.*)[.]html'}         ; /{match.1}           ;                                              ; true
            {regex: '^/(en|de)/(shop|blog)$'} ; /{match.2}           ;                                              ; true
            '/{lang}/**'                      ; /{path.**}           ;                                              ; true
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ; /en/shop/**}                                 ; true
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ; {regex: '^/(en|de)/shop(/[^/]*)?$'}}, priority: 1 ; true
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ; {regex: '^/(en|de)/shop'}, methods: [PUT]}, priority: 1 ; true
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ; {regex: '^/(en|de)/shop'}}, priority: -1     ; true
            {regex: '^/v([12])/(.*)$'}        ; /{match.2}           ; /v1/shop/**}                                 ; true
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ; {regex: '^/(en|de)/shop(/.*)?$'}}, priority: 1 ; false
            {regex: '^/(en|de)/(.*)$'}        ; /{match.2}           ; {regex: '^/(en|de)/shop'}}, rank: 1          ; false
            {regex: '^/(en)/(.*)$'}           ; /{match.2}           ; /en/shop/**}                                 ; false
            '/{lang}/**'                      ; /{path.**}           ; '/{lang}/shop/**'}                           ; false
            /en/**                            ; /{path.**}           ; {regex: '^/en/shop'}}                        ; false
            {regex: '^/(en|de)/(news|blog)$'} ; /{match.2}           ;                                              ; false
            {regex: '^/(about|contact)$'}     ; /{match.1}.html      ;                                              ; false
            """)
    void aRewriteIsAWayOnlyIfOneOfItsOwnPathsLeadsBehindTheGuard(
            String path, String rewritten, @Nullable String third, boolean isClosed) {
        String text = BASE.replace("/{match.1}", rewritten) + SHOP
                + "  - {name: way, match: {path: " + path + "}, policies: [rest], to: app}\n"
                + (third == null ? "" : "  - {name: third, match: {path: " + third + ", respond: {status: 404}}\n");

        assertThat(stored(text).document().closed().keySet()).isEqualTo(isClosed ? Set.of("way") : Set.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            !request.path.startsWith('/v2/admin/')                                          ; /v2 ; /v1/admin/
            !request.path.matches('(?i)^/admin')                                            ; /   ; /v1/admin
            !request.path.matches('^/(admin|internal)/') && !request.path.startsWith('/v1/admin/') ; / ; /v1/internal/
            !request.path.matches('^/users/[0-9]+/keys$')                                   ; /   ; /v1/users/0/keys
            !request.path.startsWith('/admin/') && !request.path.startsWith('/v1/admin/')   ; /   ;
            !request.path.matches('^(/v1)?/(admin|internal)/')                              ; /   ;
            !request.path.contains('/internal')                                             ; /   ;
            !request.path.endsWith('.bak')                                                  ; /   ;
            !request.path.startsWith('/admin/')                                             ; /v2 ;
            """)
    void aRuleOnThePathIsTriedOnThePathsOfTheAlias(String rule, String replacement, @Nullable String untested) {
        String text = BASE.replace("{group: staff}}", "{cel: \"" + rule + "\"}}") + """
                  - {name: all, policies: [key, staff], to: app}
                  - {name: way, match: {path: /v1/**}, policies: [key, staff], path-rewrite: {prefix: /v1, replacement: %s}, to: app}
                """.formatted(replacement);

        assertThat(ConfigReader.read(text, "weir.yaml").mistakes())
                .hasSize(untested == null ? 0 : 1)
                .allMatch(mistake -> mistake.expected().contains("tests " + untested + " too"));
    }

    @Test
    void aVersionThatAHeaderChoosesNeedsTheGuardsOfTheOthersOfItsBackend() {
        String text = BASE + SHOP + """
                apis:
                  - name: o
                    path: /orders
                    versioning: {by: "header:V"}
                    versions: [{name: v2, to: app, default: true, policies: [key]}, {name: v1, to: %s}]
                """;

        assertThat(stored(text.formatted("app")).document().closed()).containsOnlyKeys("o/v1");
        assertThat(stored(text.formatted("next")).document().closed()).isEmpty();
        assertThat(stored(text.formatted("app, policies: [office]")).document().closed())
                .isEmpty();
    }

    @Test
    void aPathWithoutAVersionMeetsTheGuardsOfTheDefaultOne() {
        String api = "apis: [{name: o, path: /o, policies: [%s], versions: [{name: v2, to: app, default: true}]}]\n";
        String admin = "  - {name: admin, match: {path: /o/v2/admin/**}, policies: [key, staff], to: app}\n";
        String twin = admin.replace("name: admin", "name: twin").replace("/v2", "");
        String ruled = BASE.replace("{group: staff}}", "{cel: \"!request.path.matches('^/o%s/admin/')\"}}")
                + SHOP
                + api.formatted("key, staff");

        assertThat(stored(BASE + admin + api.formatted("key"))
                        .document()
                        .closed()
                        .toString())
                .contains("o/v2=", "a route for /o/admin/** with `policies: [key, staff]`");
        assertThat(stored(ruled.formatted("/v2")).document().closed().toString())
                .contains("tests /o/admin/ too");
        assertThat(List.of(
                        BASE + admin + twin + api.formatted("key"),
                        BASE + admin.replace("to: app", "to: next") + api.formatted("key"),
                        ruled.formatted("(/v2)?")))
                .allMatch(text -> stored(text).document().closed().isEmpty());
    }

    @Test
    void pathsThatAreHiddenBelowOnePrefixAreNotServedBelowAnother() {
        String text = BASE + """
                  - {name: hidden, match: {path: /api/metrics}, respond: {status: 404}}
                  - {name: api, match: {path: /api/**}, path-rewrite: {strip-prefix: /api}, to: app}
                  - {name: way, match: {path: /v2/**}, path-rewrite: {strip-prefix: /v2}, to: app}
                """;

        assertThat(stored(text).document().closed()).containsOnlyKeys("way");
    }

    @Test
    void aRouteThatHidesPathsIsAGuard() {
        String text = BASE + """
                  - {name: site, to: app}
                  - {name: hidden, match: {path: /admin/**}, respond: {status: 403}}
                  - {name: way, match: {path: /v1/**}, path-rewrite: {strip-prefix: /v1}, to: app}
                """;
        assertThat(stored(text.replace("to: app", "files: {root: /srv}"))
                        .document()
                        .closed())
                .containsOnlyKeys("way");
        String third = "  - {name: third, match: {path: /v1/admin/**%s}, respond: {status: 403}}\n";

        assertThat(stored(text).document().closed()).containsOnlyKeys("way");
        assertThat(stored(text + third.formatted(", methods: [PUT]")).document().closed())
                .containsOnlyKeys("way");
        assertThat(stored(text + third.formatted("")).document().closed()).isEmpty();
    }

    @Test
    void aRuleOnThePathHasToTestTheAliasToo() {
        String text = BASE.replace("{group: staff}}", "{cel: \"!request.path.startsWith('/shop/admin/')\"}}")
                + SHOP.replace("[key]", "[key, staff]")
                + "  - {name: way, match: {path: /v1/**}, policies: [key, staff], path-rewrite: {strip-prefix: /v1}, to: app}\n";

        assertThat(stored(text).document().closed().toString()).contains("way=", "tests /v1/shop/admin/ too");
        assertThat(stored(text.replace("/')", "/') && !request.path.startsWith('/v1/shop/admin/')"))
                        .document()
                        .closed())
                .isEmpty();
    }

    @Test
    void aStoredRevisionClosesOnlyThatRouteAndCanBeChangedButGetsNoNewWay() {
        GatewayConfig live = stored(BASE + SHOP + CANARY).document();
        Access access = new Access(live, false);

        assertThat(access.routes())
                .filteredOn(route -> access.grants(route).isEmpty())
                .extracting("name")
                .containsExactly("way");
        Configuration later = stored(BASE + SHOP + CANARY + "  - {name: more, match: {path: /more}, to: app}\n");
        StoredMistakes.requireNoNew(live, later, "main");
        assertThat(later.document().closed()).containsOnlyKeys("way");
        Configuration worse =
                stored(later.text() + CANARY.replace("way", "second").replace("/shop/", "/shop/cart/"));
        assertThatThrownBy(() -> StoredMistakes.requireNoNew(live, worse, "main"))
                .hasMessageStartingWith("main:18:")
                .hasMessageNotContaining("\"way\"");
    }

    @Test
    void noNumberOfOtherRoutesOpensItAgain() {
        RevisionReader reader = new RevisionReader();
        String text = BASE + "  - {name: z, match: {path: /z/**}, policies: [key, staff], to: app}\n"
                + "  - {name: way, match: {path: /pub/**}, policies: [key], path-rewrite: {strip-prefix: /pub}, to: app}\n"
                + "  - {name: old, match: {path: /**}, policies: [key], to: next}\n"
                + IntStream.range(0, 500)
                        .mapToObj(i -> SHOP.replace("shop", "r" + i))
                        .collect(Collectors.joining());
        GatewayConfig first = reader.read(text, "main", GatewayConfig.EMPTY).orThrow();

        assertThat(first.closed()).containsOnlyKeys("way");
        assertThat(reader.read(text + SHOP, "main", first).orThrow().closed()).isEqualTo(first.closed());
        assertThat(reader.read(text.replace("key, staff", "key"), "main", first)
                        .orThrow()
                        .closed())
                .isEmpty();
    }

    @Test
    void kubernetesObjectsKeepTheirMeaningAndCloseNoOtherRoute() {
        for (Parts parts : List.of(
                Parts.of(BASE + SHOP).with(Parts.CONTROLLER, "weir: 1\nroutes:\n" + CANARY),
                Parts.of(BASE + CANARY).with(Parts.CONTROLLER, "weir: 1\nroutes:\n" + SHOP))) {
            assertThat(ConfigReader.read(parts.stored(), "main").mistakes()).isEmpty();
        }
        assertThat(stored(Parts.of(BASE + SHOP)
                                .with("team", "weir: 1\nroutes:\n" + CANARY)
                                .stored())
                        .document()
                        .closed())
                .containsOnlyKeys("way");
    }

    @Test
    @Tag("wire")
    void aClosedRouteRespondsWith503UntilItIsCompleted() {
        String open = BASE.replace("8080", "0").replace("8081", "0") + SHOP.replace("policies: [key], ", "") + CANARY;
        String text = open.replace("to: app}", "policies: [key], to: app}");
        try (TestGateway gateway = TestGateway.single(open);
                WireClient client = new WireClient(gateway.address("public"))) {
            gateway.restore(text);
            assertThat(client.get("/shop/a", "X-Canary: 1\r\n").body()).contains("route-closed", "503");
            assertThat(client.get("/shop/a").status()).isEqualTo(401);

            gateway.change(text.replace("to: next}", "policies: [key], to: next}"));
            assertThat(client.get("/shop/a", "X-Canary: 1\r\n").status()).isEqualTo(401);
        }
    }
}
