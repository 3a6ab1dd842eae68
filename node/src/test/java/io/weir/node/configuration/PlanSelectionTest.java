package io.weir.node.configuration;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminRole;
import io.weir.node.testkit.NeedsFeature;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which routes the patterns and tags of a plan select, and who may change that. */
@NeedsFeature(PORTAL)
class PlanSelectionTest {
    private static final String DOCUMENT = """
            weir: 1
            upstreams: [{ name: u, endpoints: ["a:1"] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: maybe, authenticate: { any-of: [{ api-key: { header: X-Key } }, { anonymous: {} }] } }
              - { name: token, authenticate: { any-of: [{ jwt: { issuer: "https://id.test", audience: a } }] } }
              - { name: login, authenticate: { any-of: [{ oidc: { issuer: "https://id.test", client-id: a, client-secret: "env:S" } }] } }
            routes:
              - { name: get-order, tags: [Order book], match: { path: /a }, policies: [keys], to: u }
              - { name: put-order, tags: [Order book, write], match: { path: /b }, policies: [token], to: [{ upstream: u, host: b }] }
              - { name: get-health, tags: [Order book, status], match: { path: /c }, to: u }
              - { name: get-news, match: { path: /d }, policies: [maybe], to: u }
              - { name: wiki, match: { hosts: [wiki.test] }, policies: [login], to: u }
              - { name: portal, policies: [token], portal: { plans: [free] } }
            apis: [{ name: stock, path: /stock, policies: [keys], versions: [{ name: v1, to: u }] }]
            plans: [{ name: free, %s }]
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            routes: "*"                           | get-order put-order
            routes: [get-*, get-order, wiki]      | get-order wiki
            tags: Order book                      | get-order put-order
            tags: write, apis: "*"                | put-order stock
            routes: "*", apis: s*, except: "*t-*" | stock
            """)
    void selectsOnlyWhatRequiresAKeyOrAToken(String fields, String names) {
        Plan plan =
                Configuration.of(DOCUMENT.formatted(fields)).document().plans().getFirst();

        assertThat(Stream.concat(plan.routes().stream(), plan.apis().stream())).containsExactly(names.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            routes: post-*                | "post-*" matches no name in routes
            routes: /a/**                 | a name, in which * stands for any text
            tags: wrote                   | no route has the tag "wrote"; did you mean write?
            tags: status                  | matches only what needs no key, such as "get-health"
            routes: "*", except: put-oder | "put-oder" matches no route and no API
            """)
    void anEntryWithoutEffectIsAMistake(String fields, String message) {
        assertThatThrownBy(() -> Configuration.of(DOCUMENT.formatted(fields))).hasMessageContaining(message);
    }

    @Test
    void anExceptedRouteStaysClosedToPortalCustomersWithoutAPlan() {
        GatewayConfig config = Configuration.of(DOCUMENT.formatted("routes: '*', except: get-*"))
                .document();

        assertThat(RouteDescription.of(config))
                .filteredOn(route -> route.policyNames().contains(Plan.UNSOLD))
                .singleElement()
                .matches(RouteDescription::needsRuleForCustomers);
    }

    private static void addAsTeam(String defaults, String text) {
        Configuration before = Configuration.of(DOCUMENT.formatted("routes: get-*") + defaults);
        Configuration after =
                Configuration.of(before.parts().with("shop", "weir: 1\n" + text).stored());
        AdminCaller team = new AdminCaller("team", AdminRole.ADMIN, "", "shop");
        PartAccess.checkPlans(team, before, after, new PartIndex());
        PartAccess.check(team, before.document(), after.document());
    }

    @Test
    void theRouteOfATeamJoinsAPlanOnlyWithinItsScope() {
        String scope = "defaults: { parts: [{ name: shop, plans: [free] }] }";
        String route = "routes: [{ name: get-cart, match: { path: /cart }, policies: [keys], to: u }]";

        addAsTeam(scope, route);
        addAsTeam("", route.replace("get-cart", "cart"));
        assertDenied("", route, "which routes the plan free selects");
        assertDenied(scope.replace("free", "gold"), route, "expected free in plans");
        assertDenied(scope, "plans: [{ name: own, routes: get-* }]", "change plans");
    }

    private static void assertDenied(String defaults, String text, String detail) {
        assertThatThrownBy(() -> addAsTeam(defaults, text))
                .isInstanceOfSatisfying(
                        AdminException.class,
                        denial -> assertThat(denial.report().detail()).contains(detail));
    }
}
