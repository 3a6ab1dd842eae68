package io.weir.node.configuration;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminRole;
import io.weir.node.testkit.NeedsFeature;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a token of the part {@code shop} may write. The last column of each table is a part of the denial, or empty if there is none. */
@NeedsFeature(MODELS)
class PartScopeTest {
    private static final AdminCaller TEAM = new AdminCaller("team", AdminRole.VIEWER, "", "shop");
    private static final String MAIN = """
            weir: 1
            listeners: [{ name: web, address: "127.0.0.1:8080", policies: [doorman] }]
            upstreams:
              - { name: orders, endpoints: ["a:1"] }
              - { name: paid, endpoints: ["a:2"], credentials: { bearer: "env:KEY" } }
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: boss, authorize: { consumer: shop-boss } }
              - { name: single, authorize: { cel: "consumer.name == 'shop-single'" } }
              - { name: double, authorize: { cel: 'consumer.name == "shop-double"' } }
              - { name: shared, rate-limit: { rate: 1/s, key: all } }
              - { name: each, rate-limit: { rate: 1/s, key: address } }
              - { name: unused, rate-limit: { rate: 1/s, key: all } }
              - { name: doorman, ban: { on: 401 } }
              - { name: wallet, budget: { key: consumer, amount: 1, per: month } }
              - { name: tariff, budget: { key: consumer, amount: 1, per: month, prices: { m: { input: 1, output: 1 } } } }
              - { name: literal, headers: { request: { set: { X-Api-Key: text } } } }
              - { name: vendor, headers: { request: { set: { X-Vendor: { from: "env:VENDOR" } } } } }
            routes:
              - { name: free-orders, match: { path: /free }, policies: [keys, shared, each], to: orders }
              - { name: gold-orders, match: { path: /gold }, policies: [keys, tariff], to: orders }
            plans:
              - { name: free, routes: "free-*", price: { unit: 1 } }
              - { name: gold, routes: "gold-*", budget: { amount: 1, per: month } }
            """;
    private static final String OTHER = """
            weir: 1
            policies: [{ name: theirs, rate-limit: { rate: 1/s, key: address } }]
            routes:
              - { name: bank, match: { path: /bank/**, methods: [GET] }, to: orders }
              - { name: site, match: { hosts: [site.test], path: /site/** }, to: orders }
              - { name: nothing, priority: -1, respond: { status: 404 } }
            """;

    /** In the texts of the part, a semicolon ends a line. */
    private static void assertChange(@Nullable String scope, String from, String to, @Nullable String denial) {
        String defaults = scope == null ? "" : "defaults: { parts: [{ name: shop, " + scope + " }] }\n";
        Parts others = Configuration.of(MAIN + defaults).parts().with("other", OTHER);
        Configuration before = Configuration.of(others.with("shop", part(from)).stored());
        Configuration after = Configuration.of(others.with("shop", part(to)).stored());
        assertDenial(denial, () -> {
            PartIndex index = new PartIndex();
            PartAccess.check(TEAM, before.parts(), after.parts(), index);
            PartAccess.checkRecipients(TEAM, before.document(), after.document());
            PartScope.check(TEAM, before, after, index);
            PartAccess.check(TEAM, before.document(), after.document());
            PartAccess.checkPlans(TEAM, before, after, index);
        });
    }

    private static String part(String lines) {
        return "weir: 1\n" + lines.replace("; ", "\n") + "\n";
    }

    private static void assertDenial(@Nullable String expected, Runnable check) {
        String denial = "";
        try {
            check.run();
        } catch (AdminException e) {
            denial = e.report().detail();
        }
        if (expected == null) {
            assertThat(denial).isEmpty();
        } else {
            assertThat(denial).contains(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    hosts: [shop.test]                | hosts: [shop.test]            |
                    hosts: [shop.test]                | hosts: [shop.test, bank.test] | the host bank.test
                    hosts: [shop.test]                | path: /cart                   | all hosts
                    paths: [/cart]                    | path: /cart                   |
                    paths: [/cart]                    | path: /carts                  | the path /carts
                    plans: [free]                     | path: /cart                   | expected hosts or paths
                    """)
    void aRouteStaysInItsHostsAndPaths(String scope, String match, @Nullable String denial) {
        assertChange(scope, "", "routes: [{ name: r, match: { " + match + " }, respond: { status: 200 } }]", denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    paths: [/]                       | to: orders                  | use the upstream orders
                    paths: [/], upstreams: [orders]  | to: orders                  |
                                                     | to: orders                  |
                                                     | to: paid                    | which has credentials
                    paths: [/]                       | to: own, policies: [keys]   |
                    paths: [/], policies: [theirs]   | to: own, policies: [keys]   | use the policy keys
                    paths: [/]                       | to: own, policies: [theirs] | use the policy theirs
                    paths: [/], policies: [theirs]   | to: own, policies: [theirs] |
                    paths: [/]                       | to: own, policies: [shared] | whose counts the routes or listeners of others share
                    paths: [/], policies: [shared]   | to: own, policies: [shared] |
                    paths: [/]                       | to: own, policies: [each]   |
                    paths: [/]                       | to: own, policies: [doorman] | whose counts the routes or listeners of others share
                    paths: [/]                       | to: own, policies: [unused] |
                                                     | to: own, policies: [vendor] | change where env:VENDOR is sent
                    """)
    void aRouteUsesOnlyWhatTheScopeLists(@Nullable String scope, String fields, @Nullable String denial) {
        String own = "upstreams: [{ name: own, endpoints: ['b:1'] }]";
        assertChange(scope, own, own + "; routes: [{ name: r, match: { path: /r }, " + fields + " }]", denial);
        assertChange(
                scope, own, own + "; apis: [{ name: a, path: /a, versions: [{ name: v1, " + fields + " }] }]", denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    consumer-groups: [a]                       | name: shop-x, groups: [a]                        |
                    consumer-groups: [a]                       | name: shop-x, groups: [a, b]                     | with these groups (expected groups among a)
                    consumer-groups: [a]                       | name: shop-x                                     | without groups
                    paths: [/]                                 | name: shop-x, groups: [a]                        | expected consumer-groups in
                    consumer-groups: ['*']                     | name: shop-x                                     |
                    consumer-groups: ['*']                     | name: shopper                                    | a name among shop-*
                    consumer-groups: ['*'], consumers: [ann]   | name: ann                                        |
                    consumer-groups: ['*'], consumers: [ann]   | name: anna                                       | a name among ann
                    consumer-groups: ['*']                     | name: shop-boss                                  | the policy boss of another part
                    consumer-groups: ['*']                     | name: shop-single                                | the policy single of another part
                    consumer-groups: ['*']                     | name: shop-double                                | the policy double of another part
                    consumer-groups: ['*'], plans: [free]      | name: shop-x, plan: free                         |
                    consumer-groups: ['*'], plans: [free]      | name: shop-x, plan: gold                         | expected gold in plans
                    consumer-groups: ['*']                     | name: shop-x, metadata: { a: b }                 | expected consumers.metadata in fields
                    consumer-groups: ['*'], fields: ['*']      | name: shop-x, metadata: { a: b }                 |
                    """)
    void aNewConsumerStaysInTheScope(String scope, String fields, @Nullable String denial) {
        assertChange(scope, "", "consumers: [{ " + fields + " }]", denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    [read, write] | [read]        |
                    [read]        | [read, write] | add scopes to api-keys
                    """)
    void aKeyGainsNoScopes(String from, String to, @Nullable String denial) {
        String consumer =
                "consumers: [{ name: ann, api-keys: [{ name: k, sha256: " + "7e".repeat(32) + ", scopes: %s }] }]";
        assertChange("consumer-groups: ['*']", consumer.formatted(from), consumer.formatted(to), denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    upstreams: [{ name: u, endpoints: ['a:1'] }]                                   | an endpoint of the upstream orders
                    upstreams: [{ name: u, endpoints: ['a:3'] }]                                   |
                    upstreams: [{ name: u, endpoints: ['unix:/run/admin'] }]                       | begin to use unix:/run/admin
                    upstreams: [{ name: u, endpoints: ['a:3'], tls: { trust: 'file:ca.pem' } }]    | begin to use file:ca.pem
                    routes: [{ name: r, match: { path: /r/** }, files: { root: /etc } }]           | begin to use /etc
                    policies: [{ name: p, address: { deny: ['https://a.test/list'] } }]            | begin to use https://a.test/list
                    policies: [{ name: p, headers: { request: { set: { A: { from: 'env:KEY' } } } } }] | begin to use env:KEY
                    policies: [{ name: p, ext-authz: { upstream: orders } }]                       | use the upstream orders
                    policies: [{ name: p, authenticate: { any-of: [{ basic: {} }] } }]             | without consumer-groups
                    policies: [{ name: p, authenticate: { any-of: [{ basic: {} }], consumer-groups: [a] } }] | expected other-routes: keep
                    policies: [{ name: p, authenticate: { any-of: [{ basic: {} }], consumer-groups: [a], other-routes: keep } }] |
                    policies: [{ name: p, authorize: { consumer: shop-x } }]; consumers: [{ name: shop-x, groups: [a] }] |
                    """)
    void otherObjectsReachNothingOutsideOfThePart(String text, @Nullable String denial) {
        assertChange("paths: [/], consumer-groups: [a]", "", text, denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    listeners: [{ name: l, address: '127.0.0.1:1' }]                                   | change listeners
                    plans: [{ name: own, routes: free-orders }]                                        | change plans
                    """)
    void whatAllPartsDependOnIsClosedAlsoWithoutAScope(String text, String denial) {
        assertChange(null, "", text, denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    client-id: one | client-id: two |
                    a.test         | b.test         | begin to use env:ID
                    env:ID         | env:OTHER      | begin to use env:OTHER
                    """)
    void aGrantedSecretStaysWithItsServer(String from, String to, @Nullable String denial) {
        String policy = "policies: [{ name: p, authenticate: { any-of: [{ introspection:"
                + " { endpoint: 'https://a.test/', client-id: one, client-secret: 'env:ID' } }] } }]";
        assertChange(null, policy, policy.replace(from, to), denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    status: 200 | status: 204 |
                    path: /r    | path: /s    | use the upstream orders
                    rate: 1/s   | rate: 2/s   | use the upstream orders
                    rate: 5/s   | rate: 6/s   |
                    """)
    void whatAFullAdminHasGrantedStaysUntilTheTeamTouchesIt(String from, String to, @Nullable String denial) {
        String text =
                "policies: [{ name: used, rate-limit: { rate: 1/s, key: all } }, { name: spare, rate-limit: { rate: 5/s, key: all } },"
                        + " { name: asks, ext-authz: { upstream: paid } }]"
                        + "; routes: [{ name: r, match: { path: /r }, policies: [used], to: orders },"
                        + " { name: fixed, match: { path: /fixed }, respond: { status: 200 } }]";
        assertChange("paths: [/]", text, text.replace(from, to), denial);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    paths: [/]                     | r      | keys, own         | input: 1 | input: 0       |
                    paths: [/]                     | r      | keys, own, wallet | input: 1 | input: 0       | for the budget wallet
                    paths: [/]                     | r      | keys, own, wallet | amount: 1 | amount: 2     |
                    paths: [/]                     | r      | keys, own, each   | input: 1 | input: 0       |
                    paths: [/]                     | r      | keys, own, tariff | input: 1 | input: 0       |
                    paths: [/]                     | r      | keys, own, each   | each     | each, wallet   | for the budget wallet
                    paths: [/]                     | r      | keys, tariff      | tariff   | tariff, wallet |
                    paths: [/], policies: ['*']    | r      | keys, own, wallet | input: 1 | input: 0       |
                    paths: [/]                     | gold-r | keys, own         | input: 1 | input: 0       | for the budget of the plan gold
                    paths: [/]                     | gold-r | keys, own         | amount: 1 | amount: 2     |
                    paths: [/], plans: [gold]      | gold-r | keys, own         | input: 1 | input: 0       |
                    paths: [/]                     | free-r | keys, own         | input: 1 | input: 0       |
                    paths: [/]                     | free-r | keys, cost        | cost: 5  | cost: 2        | expected free in plans
                    paths: [/], plans: [free]      | free-r | keys, cost        | cost: 5  | cost: 2        |
                                                   | free-r | keys, cost        | cost: 5  | cost: 2        | expected free in plans
                    """)
    void aTeamSetsNoPricesForOthers(
            @Nullable String scope, String route, String policies, String from, String to, @Nullable String denial) {
        String text =
                "policies: [{ name: own, budget: { key: consumer, amount: 1, per: month, prices: { m: { input: 1, output: 1 } } } },"
                        + " { name: cost, rate-limit: { rate: 9/s, key: consumer, cost: 5 } }]"
                        + "; upstreams: [{ name: u, endpoints: ['b:1'] }]"
                        + "; routes: [{ name: " + route + ", match: { path: /r }, policies: [" + policies
                        + "], to: u }]";
        assertChange(scope, text, text.replace(from, to), denial);
    }

    @Test
    void anUpstreamThatWasGrantedStaysUsable() {
        String route = "routes: [{ name: r, match: { path: /r }, to: paid }]";
        assertChange(null, route, route.replace("/r", "/s"), null);

        String upstream = "upstreams: [{ name: u, endpoints: ['a:1'] }]";
        assertChange("paths: [/]", upstream, upstream.replace("'a:1'", "'a:1', 'b:1'"), null);
    }

    @Test
    void onlyAPreviewMayNameAnotherPart() {
        assertDenial(null, () -> PartAccess.require(TEAM, "shop"));
        assertDenial("change the part other", () -> PartAccess.require(TEAM, "other"));
        assertDenial(null, () -> PartAccess.require(new AdminCaller("ci", AdminRole.PREVIEW, "", "shop"), "other"));
    }

    @Test
    void endpointsThatWouldGetASecretCannotBeRegistered() {
        Configuration main = Configuration.of(MAIN);
        assertDenial(null, () -> PartAccess.checkRegistration(TEAM, main.document(), "orders"));
        assertDenial("which get env:KEY", () -> PartAccess.checkRegistration(TEAM, main.document(), "paid"));
    }

    @Test
    void onlyTheOwnerSeesThePasswordsAndCommentsOfAPart() {
        String text = "weir: 1 # the password is hunter2\n";
        assertThat(PartAccess.shown(TEAM, "shop", text, ConfigFormat.YAML)).isEqualTo(text);
        assertThat(PartAccess.shown(TEAM, "other", text, ConfigFormat.YAML)).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    match: { path: /bank/login }                   | route "bank" of another part
                    match: { path: /bank/login, methods: [POST] }  | route "bank" of another part
                    match: { path: /bank/**, headers: [Cookie] }   | route "bank" of another part
                    match: { path: { regex: login } }, priority: 1 | of another part
                    match: { hosts: [site.test], path: /site/a }   | route "site" of another part
                    match: { path: /Bank/login }                   | route "bank" of another part
                    match: { path: /site/a }                       |
                    match: { path: /banking/** }                   |
                    match: { path: /** }                           |
                    """)
    void withoutAScopeARouteTakesNoRequestsOfOthers(String fields, @Nullable String denial) {
        String route = "routes: [{ name: r, " + fields + ", respond: { status: %d } }]";
        assertChange(null, "", route.formatted(200), denial);
        assertChange(null, route.formatted(200), route.formatted(204), null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    policies: [open], path-rewrite: { prefix: /shop, replacement: /gold } | way around the guard
                    policies: [open], path-rewrite: { prefix: /shop, replacement: /new }  |
                    policies: [literal]                                                   | sets a credential
                    """)
    void aTeamCannotWaiveWhatOthersProtect(String fields, @Nullable String denial) {
        String part =
                "policies: [{ name: open, authorize: { anyone: true } }]; routes: [{ name: r, match: { path: /shop/** }, to: orders, "
                        + fields + " }]";
        assertChange("paths: [/shop], upstreams: [orders]", "", part, denial);
    }
}
