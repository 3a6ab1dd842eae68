package io.weir.config.access;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.change.ChangeEffects;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Warnings;
import io.weir.node.testkit.NeedsFeature;
import io.weir.protocol.admin.AccessReport.Gain;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsFeature(MODELS)
class AccessTest {
    private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");
    private static final String CUSTOMER = "portal-0123456789abcdef01234567";
    private static final String BASE = """
            weir: 1
            listeners: [{name: public, address: "127.0.0.1:8080"}]
            upstreams:
              - {name: app, endpoints: ["127.0.0.1:9001"]}
              - {name: web, endpoints: ["127.0.0.1:9002"]}
              - {name: authz, protocol: h2, endpoints: ["127.0.0.1:9003"]}
            policies:
              - {name: key, authenticate: {any-of: [{api-key: {header: X-Key}}]}}
              - {name: token, authenticate: {any-of: [{jwt: {issuer: "https://id.test", audience: api, groups-claim: groups}}]}}
              - {name: guest, authenticate: {any-of: [{api-key: {header: X-Key}}, {anonymous: {consumer: bob}}]}}
              - {name: writers, authorize: {any-of: [{method: GET}, {group: staff}]}}
              - {name: staff, authorize: {group: staff}}
              - {name: write, authorize: {scope: write}}
              - {name: open, authorize: {anyone: true}}
              - {name: gold, authorize: {cel: 'consumer.metadata.tier == "gold"'}}
              - {name: office, address: {allow: [10.0.0.0/16]}}
              - {name: server, ext-authz: {upstream: authz}}
              - {name: daily, rate-limit: {key: consumer, quota: {requests: 10, per: day}}}
              - {name: money, budget: {key: route, balance: 5, prices: {m: {input: 1, output: 1}}}}
            routes:
              - {name: orders, match: {path: /orders/**}, policies: [key, writers, daily], to: app}
              - {name: admin, match: {path: /orders/admin/**}, policies: [key, staff], to: app}
              - {name: metrics, match: {path: /metrics}, policies: [office, server], to: web}
              - {name: reports, match: {path: /reports}, policies: [token, staff], to: app}
              - {name: upload, match: {path: /upload, methods: [PUT]}, policies: [key, write], to: app}
              - {name: lounge, match: {path: /lounge}, policies: [key, gold], to: app}
              - {name: trial, match: {path: /trial}, policies: [guest, writers], to: web}
              - {name: chat, match: {path: /chat}, policies: [key, money], to: app}
              - {name: blocked, match: {path: /.git/**}, respond: {status: 404}}
              - {name: site, match: {path: /**}, to: web}
            consumers:
              - {name: ann, groups: [staff], api-keys: [{sha256: %s, scopes: [write]}]}
              - {name: bob, api-keys: [{sha256: %s}]}
            """.formatted("aa".repeat(32), "bb".repeat(32));

    private static GatewayConfig read(String text) {
        return ConfigReader.readTolerantly(text, "weir.yaml").orThrow();
    }

    /** @param edits pairs of a text and its replacement */
    private static String edited(String... edits) {
        String text = BASE;
        for (int i = 0; i < edits.length; i += 2) {
            assertThat(text).contains(edits[i]);
            text = text.replace(edits[i], edits[i + 1]);
        }
        return text;
    }

    private static List<String> who(String text, boolean customers) {
        Access access = new Access(read(text), customers);
        return access.routes().stream()
                .flatMap(route -> access.grants(route).stream()
                        .map(grant -> route.name() + (grant.isConditional() ? "? " : ": ") + grant.who()))
                .toList();
    }

    private static List<String> reach(String text, Caller caller) {
        Access access = new Access(read(text), Consumer.hasSignedUp(caller.name()));
        return access.routes().stream()
                .flatMap(route -> caller.left(access.grants(route)).stream()
                        .map(grant -> route.name() + (grant.isCertain() ? ": " : "? ") + grant.how()))
                .toList();
    }

    private static List<String> reach(String text, int consumer) {
        return reach(text, Caller.of(read(text).consumers().get(consumer), NOW));
    }

    private static ChangeEffects effects(String before, String after) {
        return ChangeEffects.between(read(before), read(after), false, _ -> false, NOW);
    }

    private static List<String> gains(String... edits) {
        return effects(BASE, edited(edits)).newAccess().stream().map(Gain::text).toList();
    }

    @Test
    void listsEachWayIntoARoute() {
        assertThat(who(BASE, false))
                .containsExactly(
                        "orders: consumers with an API key, for GET",
                        "orders: consumers in the group staff, with an API key",
                        "admin: consumers in the group staff, with an API key",
                        "metrics? anyone from 10.0.0.0/16, if authz allows it",
                        "reports: callers in the group staff, with a token of https://id.test, for the audience api",
                        "upload: consumers with an API key, with the scope write, for PUT",
                        "lounge? consumers with an API key, if an expression is true",
                        "trial: consumers with an API key, for GET",
                        "trial: consumers in the group staff, with an API key",
                        "trial: anyone for GET",
                        "chat: consumers with an API key",
                        "site: anyone");
        assertThat(who(BASE, true))
                .contains(
                        "chat: consumers with an API key, except portal customers",
                        "admin: consumers in the group staff, with an API key");
        assertThat(who(BASE + "defaults: {authorize: deny}\n", false))
                .noneMatch(line -> line.matches("(site|chat|metrics).*"));
    }

    @Test
    void listsWhatACallerReaches() {
        assertThat(reach(BASE, Caller.ANONYMOUS))
                .containsExactly(
                        "metrics? without a credential, from 10.0.0.0/16, if authz allows it",
                        "trial: without a credential, for GET",
                        "site: without a credential");
        assertThat(reach(BASE, 0))
                .contains(
                        "admin: with an API key",
                        "upload: with an API key, for PUT",
                        "reports? with a token of https://id.test, for the audience api, if that has its name");
        assertThat(reach(BASE, 1))
                .contains("orders: with an API key, for GET", "lounge? with an API key, if an expression is true")
                .noneMatch(line -> line.matches("(admin|upload).*"));
        assertThat(reach(BASE, Caller.group("staff")))
                .contains("admin: with an API key", "upload? with an API key, with the scope write, for PUT");
        assertThat(reach(BASE, Caller.group("other"))).noneMatch(line -> line.startsWith("admin"));
        assertThat(reach(edited("name: ann,", "name: ann, disabled: true,"), 0))
                .isEqualTo(reach(BASE, Caller.ANONYMOUS));
        assertThat(reach(edited("scopes: [write]", "expires: '2026-01-01T00:00:00Z'"), 0))
                .noneMatch(line -> line.contains("API key"));
    }

    @Test
    void aCustomerReachesOnlyWhatNamesIt() {
        String text = edited("name: ann,", "name: " + CUSTOMER + ", plan: free,")
                + "plans: [{name: free, routes: [chat]}, {name: pro, routes: [chat, lounge]}]\n";
        assertThat(reach(text, 0))
                .contains("chat: with an API key", "admin: with an API key")
                .doesNotContain("orders: with an API key, for GET")
                .noneMatch(line -> line.startsWith("lounge"));
        assertThat(reach(text, Caller.plan("pro")))
                .contains("chat: with an API key", "lounge? with an API key, if an expression is true");
        assertThat(reach(text, Caller.plan("free"))).noneMatch(line -> line.startsWith("lounge"));
    }

    @Test
    void aWeakerRuleIsAGainForThoseItKeptOut() {
        assertThat(gains("[key, writers, daily]", "[key, daily]"))
                .containsExactly(
                        "route orders: consumers outside the group staff, with an API key, for other methods than GET");
        assertThat(gains("[key, staff]", "[]")).containsExactly("route admin: anyone");
        assertThat(gains("authorize: {group: staff}", "authorize: {groups: [staff, interns]}"))
                .hasSize(2)
                .allMatch(line -> line.contains("in the group interns, outside the group staff"));
        assertThat(gains("10.0.0.0/16", "10.0.0.0/8"))
                .containsExactly("route metrics: anyone from 10.0.0.0/8, from outside 10.0.0.0/16, if authz allows it");
        assertThat(gains("upstream: authz}", "upstream: authz, when-down: allow}"))
                .singleElement()
                .asString()
                .contains("if authz is down");
        assertThat(gains("methods: [PUT]", "methods: [PUT, DELETE]"))
                .containsExactly("route upload: consumers with an API key, with the scope write, for DELETE");
        assertThat(gains("audience: api", "audience: [api, shop]"))
                .singleElement()
                .asString()
                .contains("for the audience shop");
        assertThat(gains("== \"gold\"", "!= \"none\""))
                .containsExactly("route lounge: consumers with an API key, if an expression is true");
    }

    @Test
    void aStricterOrEqualConfigurationIsNoGain() {
        assertThat(gains()).isEmpty();
        assertThat(gains("[key, money]", "[key, money, staff, office, server, gold]"))
                .isEmpty();
        assertThat(gains("10.0.0.0/16", "10.0.1.0/24")).isEmpty();
        assertThat(gains("name: admin,", "name: console,", "gold, auth", "tier, auth", "key, gold]", "key, tier]"))
                .isEmpty();
        assertThat(gains(
                        "{path: /chat}",
                        "{path: /chat, methods: [POST]}",
                        "X-Key",
                        "X-Api-Key",
                        ":8080",
                        ":8081",
                        "bb".repeat(32),
                        "cc".repeat(32)))
                .isEmpty();
        assertThat(gains(
                        "{any-of: [{method: GET}, {group: staff}]}",
                        "{not: {all-of: [{not: {group: staff}}, {not: {method: GET}}]}}"))
                .isEmpty();
        assertThat(gains("{path: /chat}", "{path: {regex: '^/c+$'}}")).hasSize(1);
        String regex = edited("{path: /chat}", "{path: {regex: '^/c+$'}, headers: [{name: X-A, regex: 'a+'}]}");
        assertThat(effects(regex, regex).newAccess()).isEmpty();
    }

    @Test
    void routesAndListenersGiveAccessToo() {
        assertThat(gains(
                        "  - {name: site",
                        "  - {name: health, match: {path: /orders/admin/health}, to: app}\n  - {name: site"))
                .containsExactly("route health: anyone (the route is new)");
        assertThat(gains("{path: /**}", "{path: /**}, priority: 1"))
                .containsExactly("route site: anyone (the route matches other requests)");
        assertThat(gains("{path: /**}, to: web", "{path: /**}, to: app"))
                .containsExactly("route site: anyone (the route now leads to the upstream app)");
        assertThat(gains("  - {name: admin", "# "))
                .containsExactly(
                        "route orders: consumers outside the group staff, with an API key, for GET (it gets requests of the route admin)");
        assertThat(gains("  - {name: blocked", "# "))
                .containsExactly("route site: anyone (it gets requests of the route blocked)");
        assertThat(gains("  - {name: chat", "# "))
                .as("another upstream gets its requests")
                .isEmpty();
        assertThat(gains("127.0.0.1:8080", "0.0.0.0:8080"))
                .singleElement()
                .asString()
                .contains("and 4 more: clients of the listener public");
    }

    @Test
    void aConsumerGainsByItsGroupsScopesAndCredentials() {
        assertThat(gains("name: bob,", "name: bob, groups: [staff],"))
                .anyMatch(
                        line -> line.matches(
                                "routes orders, admin.*: the consumer bob with an API key.*|route admin: the consumer bob with an API key"))
                .contains("route trial: anyone for other methods than GET");
        assertThat(gains("bb}", "bb, scopes: [write]}"))
                .containsExactly("route upload: the consumer bob with an API key, for PUT");
        assertThat(gains("name: bob,", "name: bob, metadata: {tier: gold},"))
                .containsExactly("route lounge: the consumer bob with an API key, if an expression is true");
        assertThat(gains("consumers:\n", "consumers:\n  - {name: cy}\n")).isEmpty();
        assertThat(effects(edited("name: ann,", "name: ann, disabled: true,"), BASE)
                        .newAccess())
                .anyMatch(gain -> gain.routes().contains("admin"));
    }

    /** @param edits as in {@link #edited}, of a configuration with these further routes */
    private static List<String> gainsWith(String routes, String... edits) {
        String before = edited("  - {name: site", routes.indent(2) + "  - {name: site");
        String after = before;
        for (int i = 0; i < edits.length; i += 2) {
            assertThat(after).contains(edits[i]);
            after = after.replace(edits[i], edits[i + 1]);
        }
        return effects(before, after).newAccess().stream().map(Gain::text).toList();
    }

    @Test
    void requestsThatAnotherRouteTakesOverAreAGain() {
        String export = "- {name: export, match: {path: /users/export}, policies: [key], to: app}";
        assertThat(gainsWith(export + "\n- {name: user, match: {path: '/users/{id}'}, to: app}", export, ""))
                .containsExactly("route user: anyone (it gets requests of the route export)");
        String host = "- {name: host, match: {hosts: [a.test]}, policies: [key], to: app}";
        assertThat(gainsWith(host + "\n- {name: files, match: {path: /files/**}, to: app}", host, ""))
                .contains("route files: anyone (it gets requests of the route host)");
        String away = "- {name: away, match: {path: /old/**}, redirect: {location: /}}";
        assertThat(gainsWith(away, away, ""))
                .containsExactly("route site: anyone (it gets requests of the route away)");
        String guarded = "- {name: first, match: {path: {regex: '^/x/a.*'}}, policies: [key], to: app}";
        String open = "- {name: second, match: {path: {regex: '^/x/.*b'}}, to: app}";
        assertThat(gainsWith(guarded + "\n" + open, guarded, "@", open, guarded, "@", open))
                .containsExactly("route second: anyone (it gets requests of the route first)");
        assertThat(gainsWith(open + "\n" + guarded, guarded, "@", open, guarded, "@", open))
                .isEmpty();

        String inner = "- {name: inner, match: {path: /a/b/**}, policies: [key], to: web}";
        assertThat(gainsWith(
                        inner
                                + "\n- {name: outer, match: {path: /a/**}, policies: [key], to: web}\n- {name: ping, match: {path: /a/b/ping}, to: web}",
                        inner,
                        ""))
                .as("an equal route gets them, and a narrower one had its own before")
                .isEmpty();
    }

    @Test
    void whatARouteLeadsToCanBeAGain() {
        String pub = "- {name: pub, match: {path: /pub/**}, to: app}";
        assertThat(gainsWith(pub, "/pub/**},", "/pub/**}, policies: [open], path-rewrite: {strip-prefix: /pub},"))
                .contains("route pub: anyone (its requests may now reach what other routes to its upstream guard)");
        assertThat(gainsWith(pub, "consumers:", "defaults: {paths: {case: sensitive}}\nconsumers:"))
                .anyMatch(line -> line.matches("routes? .*pub.*: anyone .*"));
        assertThat(gainsWith(
                        "- {name: split, match: {path: /s}, to: [{upstream: web, weight: 1}, {upstream: app, weight: 0}]}",
                        "weight: 0",
                        "weight: 1"))
                .containsExactly("route split: anyone (the route now leads to the upstream app)");
        assertThat(gains(":9002", ":9001")).contains("route site: anyone (the route now leads to the upstream web)");
        assertThat(gains(":9002", ":9009")).isEmpty();
        assertThat(gains(":9002\"]", ":9002\"], credentials: {bearer: 'env:KEY'}"))
                .anyMatch(line -> line.endsWith("(the route gives other files, credentials or operations)"));
        assertThat(gains("balance: 5", "balance: 5, other-operations: ['* /**']"))
                .singleElement()
                .asString()
                .startsWith("route chat: ");

        String api = BASE + "apis: [{name: o, path: /o, versions: [{name: v1, to: app%s}]}]\n";
        assertThat(effects(api.formatted(""), api.formatted(", default: true")).newAccess())
                .extracting(Gain::text)
                .containsExactly("route o/v1: anyone (the route matches other requests)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [key, cost, providers] | [key, providers]       | chat
            [key, cost, providers] | [key, cost]            | chat
            {small: {              | {"*": {                | chat
            tools: {a: 1}          | tools: {a: 1, b: 1}    | chat
            audience: [shop]       | audience: [shop, bill] | oauth
            plans: [free]          | plans: [free], realm: r | portal
            balance: 5             | balance: 9             |
            tools: {a: 1}          | tools: {a: 2}          |
            audience: [shop]       | audience: [shop], key-set: b |
            """)
    @NeedsFeature(PORTAL)
    void whatARouteHandsOutCanBeAGain(String from, String to, @Nullable String route) {
        String before = """
                weir: 1
                upstreams: [{name: llm, endpoints: ["127.0.0.1:9001"], credentials: {bearer: "env:KEY"}}]
                policies:
                  - {name: key, authenticate: {any-of: [{api-key: {header: X-Key}}]}}
                  - {name: login, authenticate: {any-of: [{oidc: {issuer: "https://id.example.com", client-id: a, client-secret: "env:S"}}]}}
                  - {name: cost, budget: {key: consumer, balance: 5, prices: {small: {input: 1, output: 1}}, tools: {a: 1}}}
                  - {name: providers, models: {routes: [{model: "*", to: llm}]}}
                routes:
                  - {name: chat, match: {path: /v1/**}, policies: [key, cost, providers], to: llm}
                  - {name: oauth, match: {path: /oauth/token}, token-endpoint: {issuer: "https://example.com/oauth", audience: [shop]}}
                  - {name: portal, match: {path: /portal/**}, policies: [login], portal: {plans: [free]}}
                plans: [{name: free, routes: [chat]}]
                """;

        assertThat(effects(before, before.replace(from, to)).newAccess().stream()
                        .flatMap(gain -> gain.routes().stream())
                        .distinct())
                .containsExactlyElementsOf(Stream.ofNullable(route).toList());
    }

    @Test
    void whatARuleReadsCanBeAGain() {
        assertThat(gains(":8080\"", ":8080\", trusted: [0.0.0.0/0]"))
                .singleElement()
                .asString()
                .contains("metrics", "believes other senders");
        String ofRoute = edited("consumer.metadata.tier", "route.name");
        assertThat(effects(ofRoute, ofRoute.replace("name: lounge", "name: gold"))
                        .newAccess())
                .hasSize(1);
        String ofHeader = edited("consumer.metadata.tier", "request.headers[\"x-tier\"]");
        assertThat(effects(ofHeader.replace("X-Key}}]}", "X-Key}}], forward: {X-Tier: '{consumer.plan}'}}"), ofHeader)
                        .newAccess())
                .extracting(Gain::routes)
                .containsExactly(List.of("lounge"));
    }

    @Test
    void whoCountsAsAConsumerCanBeAGain() {
        assertThat(gains("name: ann,", "name: ann, jwt: [{issuer: 'https://id.test', subject: eve}],"))
                .singleElement()
                .asString()
                .startsWith("route reports: the consumer ann ");
        assertThat(gains("aa".repeat(32), "@", "bb".repeat(32), "aa".repeat(32), "@", "bb".repeat(32)))
                .anyMatch(line -> line.contains("admin"));
        assertThat(effects(edited("name: ann,", "name: ann, disabled: true,"), edited("  - {name: ann", "#"))
                        .newAccess())
                .extracting(Gain::routes)
                .containsExactly(List.of("reports"));
        assertThat(gains("  - {name: ann", "#")).isEmpty();
    }

    @Test
    void theRewriteOfOneBranchIsFound() {
        String split =
                "  - {name: pub, match: {path: /pub/**}, to: [{upstream: web}, {upstream: app, path-rewrite: {strip-prefix: /pub}}]}\n";
        assertThat(Warnings.of(read(edited("  - {name: site", split + "  - {name: site"))))
                .anyMatch(line -> line.contains("route \"pub\": its backend gets /pub/ as /"));
    }

    @Test
    void aRewrittenPathThatReachesAGuardedOneIsFound() {
        String adapted = BASE.replace(
                        "  - {name: site",
                        "  - {name: secret, match: {path: /o/v2/admin/**}, policies: [key, staff], to: app}\n  - {name: site")
                + "apis: [{name: o, path: /o, policies: [key], versions: [{name: v1, adapt: {from: v2}}, {name: v2, to: app}]}]\n";
        assertThat(Warnings.of(read(adapted)))
                .anyMatch(line -> line.contains("API \"o/v1\"")
                        && line.contains("a route for /o/v1/admin/** with `policies: [key, staff]`"));
        assertThat(Warnings.of(read(adapted.replace(
                        "  - {name: site",
                        "  - {name: old, match: {path: /o/v1/admin/**}, respond: {status: 404}}\n  - {name: site"))))
                .noneMatch(line -> line.contains("avoid the access rules"));
        assertThat(Warnings.of(read(adapted.replace("policies: [key], versions", "policies: [key, gold], versions")
                        .replace("consumer.metadata.tier == \"gold\"", "!request.path.startsWith(\"/o/v2/admin\")"))))
                .anyMatch(line -> line.contains("\"gold\" tests paths below /o/v2/"));
        assertThat(
                        Warnings.of(
                                read(
                                        edited(
                                                "  - {name: site",
                                                "  - {name: pub, match: {path: /pub/**}, path-rewrite: {strip-prefix: /pub}, to: app}\n  - {name: site"))))
                .anyMatch(line -> line.contains("route \"pub\": its backend gets /pub/ as /"));
    }

    @Test
    void aRewriteOntoAWholeGuardedPrefixIsFound() {
        String routes = edited(
                "  - {name: site",
                "  - {name: old, match: {path: /old/**}, policies: [key], path-rewrite: {prefix: /old, replacement: /orders/admin}, to: app}\n  - {name: site");
        String api = BASE
                + "apis: [{name: o, path: /o, versions: [{name: v1, policies: [key], adapt: {from: v2}}, {name: v2, policies: [%s], to: app}]}]\n";

        for (String text : List.of(routes, api.formatted("key, staff"))) {
            assertThat(Warnings.of(read(text))).anyMatch(line -> line.contains("expected `policies: [key, staff]`"));
        }
        assertThat(Warnings.of(read(api.formatted("token"))))
                .noneMatch(line -> line.contains("avoid the access rules"));
    }

    private static String withRoute(String route, String policy) {
        return edited(
                "  - {name: site",
                "  - {name: old, " + route + ", to: app}\n  - {name: site",
                "routes:",
                policy + "\nroutes:");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/old/** | /{path.**} | true",
                "/old/** | /orders/admin/users/{path.**} | true",
                "/old/{id} | /orders/{path.id} | true",
                "/old/** | /other/{path.**} | false"
            })
    void aPathFromATemplateIsComparedToo(String path, String template, boolean reaches) {
        String text = withRoute(
                "match: {path: '" + path + "'}, policies: [move]",
                "  - {name: move, rewrite: {request: {path: '" + template + "'}}}");
        assertThat(Warnings.of(read(text)).stream()
                        .anyMatch(line -> line.matches("\"old\" is closed.*avoid the access rules.*")))
                .isEqualTo(reaches);
        Access access = new Access(read(text), false);
        assertThat(new Aliases(access)
                        .leadingTo(access.routes().get(1)).stream()
                                .anyMatch(route -> route.name().equals("old")))
                .isEqualTo(reaches);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "path | daily | avoid \"daily\" of API \"o/v2\"",
                "header:V | daily | avoid \"daily\" of API \"o/v2\"",
                "media-type | office | avoid the access rules of API \"o/v2\"",
                "path | five | the price (5 units) of API \"o/v2\"",
                "path | money |"
            })
    void anAdaptedVersionIsComparedInAllGuardsAndPrices(String by, String policy, @Nullable String warning) {
        String text = edited("routes:", "  - {name: five, rate-limit: {key: consumer, rate: 100/s, cost: 5}}\nroutes:")
                + """
                apis: [{name: o, path: /o, versioning: {by: "%s"}, policies: [key],
                        versions: [{name: v1, adapt: {from: v2}}, {name: v2, policies: [%s], to: app}]}]
                plans: [{name: pro, apis: [o], price: {unit: 1}}]
                """.formatted(by, policy);
        assertThat(Warnings.of(read(text)))
                .filteredOn(line -> line.contains("API \"o/v1\":"))
                .hasSize(warning == null ? 0 : 1)
                .allMatch(line -> line.contains(String.valueOf(warning)));
    }

    @Test
    void anotherServerThatDecidesIsAGain() {
        assertThat(gains(":9003", ":9004"))
                .containsExactly("route metrics: anyone from 10.0.0.0/16, if authz allows it");
        assertThat(effects(edited(":9003\"", ":9003\", \"127.0.0.1:9004\""), BASE)
                        .newAccess())
                .isEmpty();
        assertThat(gains("audience: api", "audience: api, jwks: 'https://other.test/keys'"))
                .singleElement()
                .asString()
                .startsWith("route reports: ");
    }

    @Test
    void aProxyThatIsNoLongerTrustedIsAGain() {
        String behindProxy = edited(":8080\"", ":8080\", trusted: [10.0.0.5]");
        assertThat(effects(behindProxy, BASE).newAccess())
                .anyMatch(gain -> gain.routes().contains("metrics"));
    }

    @Test
    void aRenamedConsumerGainsNothingWithItsKeys() {
        assertThat(gains("name: ann,", "name: anne,")).noneMatch(line -> line.contains("API key"));
        assertThat(gains("name: bob,", "name: rob, groups: [staff],", "consumer: bob", "consumer: rob"))
                .anyMatch(line -> line.contains("admin") && line.contains("API key"));
    }

    @Test
    void aHeaderThatIsFilledAfterExtAuthzGetsAWarning() {
        String api = BASE
                + "apis: [{name: o, path: /o, policies: [server], versions: [{name: v2, to: app},"
                + " {name: v1, adapt: {from: v2, request: [{move: {from: 'query:team', to: 'header:X-Team'}}]}}]}]\n";

        assertThat(Warnings.of(read(api)))
                .anyMatch(line -> line.contains("X-Team from the request after \"server\" may have set it"));
    }

    @Test
    void theDefaultVersionGetsThePathsThatNameNoVersion() {
        String second = ", {name: v2, to: web, policies: [staff]}";
        String api = BASE + "apis: [{name: o, path: /o, policies: [key], versions: [{name: v1, to: web, default: true}"
                + second + "]}]\n";

        assertThat(effects(api, api.replace(second, "")).newAccess())
                .extracting(Gain::text)
                .containsExactly(
                        "route o/v1: consumers outside the group staff, with an API key (it gets requests of the route o/v2)");
        assertThat(effects(api, api.replace(", default: true", "")).newAccess())
                .extracting(Gain::text)
                .containsExactly("route site: anyone (it gets requests of the route o/v1)");
    }

    @Test
    void whatHadNoShareCanBeAGain() {
        assertThat(gainsWith(
                        "- {name: beta, match: {path: /b}, to: [{respond: {status: 403}, weight: 9}, {upstream: web, weight: 0}]}",
                        "weight: 0",
                        "weight: 1"))
                .containsExactly("route beta: anyone");
        assertThat(gainsWith(
                        "- {name: copy, match: {path: /c}, to: web, mirror: [{to: app, share: 0%}]}", "0%", "100%"))
                .containsExactly("route copy: anyone (the route now leads to the upstream app)");
    }

    @Test
    void removingAPlanOpensItsRoutesToOthers() {
        assertThat(effects(BASE + "plans: [{name: pro, routes: [chat]}]\n", BASE)
                        .newAccess())
                .extracting(Gain::text)
                .containsExactly("route chat: consumers without the plan pro, with an API key");
    }

    @Test
    void largeRulesStaySmall() {
        String names = IntStream.range(0, 500)
                .mapToObj(i -> "{consumer: c" + i + "}")
                .collect(Collectors.joining(", ", "{any-of: [", "]}"));
        String wide = IntStream.range(0, 30)
                .mapToObj(i -> "{any-of: [{group: g" + i + "}, {scope: s" + i + "}]}")
                .collect(Collectors.joining(", ", "{all-of: [", "]}"));
        assertThat(who(edited("{scope: write}", names), false))
                .filteredOn(line -> line.startsWith("upload"))
                .singleElement()
                .asString()
                .contains("c9 or 490 more");
        assertThat(who(edited("{scope: write}", wide), false))
                .filteredOn(line -> line.startsWith("upload?"))
                .hasSize(1);
    }

    @Test
    void namesTheCountsThatAreLeftBehind() {
        assertThat(effects(BASE, edited("name: chat,", "name: talk,")).lostCounts())
                .containsExactly(
                        "the balances of the budget money for the route chat are left behind, and start anew for the route talk");
        assertThat(effects(BASE, edited("daily", "each-day")).lostCounts())
                .containsExactly("the counts of the quota daily are left behind; the quota each-day starts anew");
        assertThat(effects(BASE, edited("per: day", "per: week")).lostCounts())
                .containsExactly("the counts of the quota daily start anew, because the period changes");
        assertThat(effects(BASE, edited("key: route", "key: all")).lostCounts())
                .containsExactly("the balances of the budget money start anew, because the key changes");
        assertThat(effects(BASE, edited("name: ann,", "name: anne,")).lostCounts())
                .singleElement()
                .asString()
                .startsWith("what ann has of the quota daily is left behind");
        assertThat(effects(BASE, edited("requests: 10", "requests: 20", "balance: 5", "balance: 6"))
                        .lostCounts())
                .isEmpty();
        String plans = BASE
                + "plans: [{name: a, routes: [chat], quota: {requests: 1, per: day}}, {name: b, routes: [chat], quota: {requests: 1, per: %s}}]\n";
        assertThat(effects(plans.formatted("day"), plans.formatted("month")).lostCounts())
                .containsExactly("the counts of the quota of the plan b start anew, because the period changes");
    }

    /** Each change serves a request that was denied. {@code A>B} replaces a text: first for both versions, then for the new one. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "scopes: [write]}>scopes: [write]}, {sha256: CC, scopes: [read]} | scopes: [read]>scopes: [read, write]",
                "scopes: [write]}>scopes: [write], not-before: '2030-01-01T00:00:00Z'} | 2030>2026",
                "name: bob,>name: bob, disabled: true, jwt: [{issuer: 'https://id.test', subject: s}], | jwt: [{issuer: 'https://id.test', subject: s}],>",
                "consumer.metadata.tier == \"gold\">consumer.name.startsWith(\"int\") | name: ann,>name: int-ann,",
                "audience: api>audience: api, leeway: 1s | leeway: 1s>leeway: 5m",
                "{jwt: {issuer: \"https://id.test\", audience: api,>{oidc: {issuer: \"https://id.test\", client-id: c, client-secret: 'env:S', scopes: [openid, profile], | [openid, profile]>[openid]",
                "respond: {status: 404}>files: {root: /srv} | root: /srv>root: /srv, fallback: /private/index.html",
                "9002>9001 | path: /reports>path: /reports, methods: [GET]",
                "path: /orders/admin/**>path: /orders/admin/**, methods: [GET] | methods: [GET]>methods: [GET], strict-methods: true",
                "budget: {key: route, balance: 5, prices: {m: {input: 1, output: 1}}}>MODELS | models: [small]>models: [small, big]",
                "budget: {key: route, balance: 5, prices: {m: {input: 1, output: 1}}}>MODELS | consumers: [{name: bob>consumers: [{name: ann"
            })
    void lessObviousChangesAreGains(String both, String change) {
        String before = edited(both.split(">", -1))
                .replace("CC", "cc".repeat(32))
                .replace(
                        "MODELS",
                        "models: {routes: [{model: '*', to: app}], consumers: [{name: bob, models: [small]}]}");
        String[] edit = change.split(">", -1);
        assertThat(before).contains(edit[0]);
        assertThat(effects(before, before.replace(edit[0], edit[1])).newAccess())
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "hosts: [a.test, '*.b.test']>hosts: ['*.b.test'] | a sited",
                "{name: rest}>{name: rest}, {name: open, hosts: [x.b.test]} | b",
                "inner, hosts: [a.test, '*.b.test']>inner, hosts: [a.test, '*.b.test', c.test] | sited",
                "file:ca.pem>file:other.pem | a b sited",
                "{name: rest}>{name: rest}, {name: more, hosts: [d.test]} | ``",
                "passthrough: {p.test: other}>passthrough: {p.test: app} | a b sited signed asked",
                "replay: refuse>replay: allow | signed",
                ", consumer-header: X-User> | asked",
                "{name: off, disabled: true}>{name: other} | asked",
                "name: one, signature-keys: [KEY]}, {name: two, groups: [staff], signature-keys: [OTHER]>name: one}, {name: two, groups: [staff], signature-keys: [KEY] | signed"
            })
    void namesTheRoutesThatAChangeOfSitesOrCredentialsOpens(String change, String routes) {
        String before = """
            weir: 1
            certificates: [{name: c, uploaded: true}]
            upstreams: [{name: app, endpoints: ["127.0.0.1:1"]}, {name: other, endpoints: ["127.0.0.1:2"]}]
            listeners:
              - name: secure
                address: 127.0.0.1:8443
                tls: {certificates: [c]}
                passthrough: {p.test: other}
                sites: [{name: inner, hosts: [a.test, '*.b.test'], client: {mode: required, trust: "file:ca.pem"}}, {name: rest}]
            policies:
              - {name: signed, authenticate: {any-of: [{signature: {replay: refuse}}]}}
              - {name: asked, authenticate: {any-of: [{forward-auth: {url: "http://127.0.0.1:3/", consumer-header: X-User}}]}}
              - {name: staff, authorize: {group: staff}}
            routes:
              - {name: a, match: {hosts: [a.test]}, to: app}
              - {name: b, match: {hosts: [x.b.test]}, to: app}
              - {name: sited, match: {sites: [inner], hosts: [a.test, c.test], path: /sited}, to: app}
              - {name: signed, match: {hosts: [s.test]}, policies: [signed, staff], to: app}
              - {name: asked, match: {hosts: [f.test]}, policies: [asked], to: app}
            consumers: [{name: off, disabled: true}, {name: one, signature-keys: [KEY]}, {name: two, groups: [staff], signature-keys: [OTHER]}]
            """;
        String[] edit = change.split(">", -1);
        assertThat(before).contains(edit[0]);
        UnaryOperator<String> filled =
                text -> text.replaceAll("KEY|OTHER", "{id: $0, algorithm: hmac-sha256, secret: 'env:$0'}");
        assertThat(effects(filled.apply(before), filled.apply(before.replace(edit[0], edit[1]))).newAccess().stream()
                        .flatMap(gain -> gain.routes().stream())
                        .distinct())
                .containsExactlyInAnyOrder(routes.isEmpty() ? new String[0] : routes.split(" "));
    }

    @Test
    void onlyAListThatCanHaveTheNameOfARemovedConsumerGainsAccess() {
        String text = """
                weir: 1
                policies: [{ name: keys, authenticate: { any-of: [{ api-key: { header: X-Key, keys: "secret:%s" } }] } }]
                routes: [{ name: r, match: { path: / }, policies: [keys], respond: { status: 200 } }]
                consumers: [%s]
                """;
        for (String list : List.of("partners", "shop/keys/@keys@1")) {
            assertThat(AccessGains.between(
                            new Access(read(text.formatted(list, "{ name: bob }")), false),
                            new Access(read(text.formatted(list, "")), false),
                            NOW))
                    .as(list)
                    .hasSize(list.equals("partners") ? 1 : 0);
        }
    }
}
