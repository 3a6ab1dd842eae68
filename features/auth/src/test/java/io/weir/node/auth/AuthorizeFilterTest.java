package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.expression.Expression;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Requirement;
import io.weir.node.auth.Authenticators.AnonymousAuthenticator;
import io.weir.node.auth.decide.AccessCondition;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.McpCall;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestExchange;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.HeaderName;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class AuthorizeFilterTest {
    private static final String BY_KEY = "WWW-Authenticate: ApiKey realm=\"weir\"";
    private static final AccessRule GOLD_MAY_WRITE = new AccessRule.AllOf(
            List.of(new AccessRule.Group("gold"), new AccessRule.Scope("orders:write"), new AccessRule.Scope("x")));

    private static AuthorizeFilter filter(AccessRule rule) {
        CompilerPorts ports = FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE);
        AuthenticateFilter authenticate = AuthenticateFilter.of(
                Policy.Authenticate.of(
                        "in",
                        Requirement.anyOf(
                                new Credential.ApiKey(Credential.Place.HEADER, "X-Api-Key", Optional.empty()),
                                new Credential.Anonymous(Optional.empty()))),
                new ConsumerIndex(List.of(), Revocations.NONE, InstantSource.system()),
                AuthFakes.ports(ports),
                new AuthenticationState(AuthFakes.ports(ports)));
        return new AuthorizeFilter(AccessCondition.of(rule), Optional.of(authenticate), new HeaderName[0]);
    }

    private static TestExchange exchange(String method, String group, Set<String> scopes) {
        ConsumerPlan consumer = new ConsumerPlan("acme", Set.of(group), new byte[0]);
        return TestExchange.of("GET /").identifiedAs(new Identity(consumer, method, scopes, Map.of(), new byte[0]));
    }

    private static String refusal(AuthorizeFilter filter, TestExchange exchange) {
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.RESPONDED);
        return Objects.requireNonNull(exchange.denied()).type();
    }

    @ParameterizedTest(name = "{0} of {1}: {2}, as {3}")
    @CsvSource({
        "gold,       gold silver, CONTINUE, one of the groups",
        "iron gold,  gold silver, CONTINUE, one of its own is enough",
        "iron,       gold silver, RESPONDED, another group",
        "Gold,       gold,        RESPONDED, names have a case",
        "'',         gold,        RESPONDED, no group at all",
    })
    void onlyConsumersInOneOfTheGroupsGoOn(String own, String groups, Outcome expected, String reason) {
        ConsumerPlan consumer = new ConsumerPlan("acme", Set.of(own.split(" ", -1)), new byte[0]);
        TestExchange exchange = TestExchange.of("GET /").identifiedAs(consumer);
        assertThat(filter(AccessRule.groups(List.of(groups.split(" ", -1)))).onRequest(exchange))
                .as(reason)
                .isEqualTo(expected);
        assertThat(exchange.denied() != null).isEqualTo(expected == Outcome.RESPONDED);
    }

    @ParameterizedTest(name = "{0} in {1}: {2}")
    @CsvSource(
            delimiter = '|',
            value = {
                "jwt           | gold | orders:write x | a token with the scopes that it lacks",
                "introspection | gold | orders:write x | the same for one that its issuer was asked about",
                "jwt           | iron |                | another token would not help",
                "api-key       | gold |                | no token",
                "oidc          | gold |                | a browser has none to show",
            })
    void whoseTokenLacksOnlyScopesIsToldWhich(String method, String group, String scopes, String reason) {
        TestExchange exchange = exchange(method, group, Set.of("x"));
        assertThat(refusal(filter(GOLD_MAY_WRITE), exchange)).isEqualTo("forbidden");
        List<String> expected = scopes == null
                ? List.of()
                : List.of("WWW-Authenticate: Bearer realm=\"weir\", error=\"insufficient_scope\", scope=\"" + scopes
                        + "\"");
        assertThat(exchange.responseFields).as(reason).isEqualTo(expected);
    }

    @Test
    void nobodyIsAskedForACredentialWhereItMightHelp() {
        TestExchange nobody = TestExchange.of("GET /");
        assertThat(refusal(filter(GOLD_MAY_WRITE), nobody)).isEqualTo("unauthenticated");
        assertThat(nobody.responseFields).containsExactly(BY_KEY);

        TestExchange guest = exchange(AnonymousAuthenticator.METHOD, "guests", Set.of());
        assertThat(refusal(filter(GOLD_MAY_WRITE), guest)).isEqualTo("unauthenticated");
        assertThat(guest.responseFields).containsExactly(BY_KEY);
        assertThat(filter(new AccessRule.Group("guests")).onRequest(guest)).isEqualTo(Outcome.CONTINUE);
        assertThat(refusal(filter(new AccessRule.Authenticated()), guest)).isEqualTo("unauthenticated");
    }

    @Test
    void nobodyIsRefusedWhereNoCredentialWouldHelp() {
        AccessRule posting =
                new AccessRule.AllOf(List.of(new AccessRule.Group("gold"), new AccessRule.Method(List.of("POST"))));
        TestExchange nobody = TestExchange.of("GET /");
        assertThat(refusal(filter(posting), nobody)).isEqualTo("forbidden");
        assertThat(nobody.responseFields).isEmpty();
        AuthorizeFilter unasked = new AuthorizeFilter(
                AccessCondition.of(new AccessRule.Group("gold")), Optional.empty(), new HeaderName[0]);
        assertThat(refusal(unasked, TestExchange.of("GET /"))).isEqualTo("forbidden");
    }

    private static AccessRule cel(String text) {
        return new AccessRule.Cel(text, Expression.check(text).variables());
    }

    /** The caller is acme, in the group gold, with the plan large and the scope x. */
    static Stream<Arguments> naming() {
        AccessRule get = new AccessRule.Method(List.of("GET"));
        AccessRule gold = new AccessRule.Group("gold");
        AccessRule iron = new AccessRule.Group("iron");
        return Stream.of(
                Arguments.of(new AccessRule.Anyone(), true),
                Arguments.of(new AccessRule.Authenticated(), false),
                Arguments.of(new AccessRule.ConsumerNamed("acme"), true),
                Arguments.of(new AccessRule.Plan("large"), true),
                Arguments.of(new AccessRule.Scope("x"), true),
                Arguments.of(new AccessRule.Scope("y"), false),
                Arguments.of(gold, true),
                Arguments.of(iron, false),
                Arguments.of(new AccessRule.Not(iron), false),
                Arguments.of(new AccessRule.AllOf(List.of(get, gold)), true),
                Arguments.of(new AccessRule.AllOf(List.of(get)), false),
                Arguments.of(new AccessRule.AllOf(List.of(gold, iron)), false),
                Arguments.of(new AccessRule.AnyOf(List.of(iron, gold)), true),
                Arguments.of(new AccessRule.AnyOf(List.of(iron, get)), false),
                Arguments.of(cel("consumer.name == 'acme'"), true),
                Arguments.of(cel("consumer.name == 'other'"), false),
                Arguments.of(cel("consumer.name != 'other'"), false));
    }

    @ParameterizedTest
    @MethodSource("naming")
    void aRuleNamesACallerOnlyIfAStrangerWouldNotPassForTheSameReason(AccessRule rule, boolean names) {
        ConsumerPlan acme = ConsumerPlan.declared("acme", Set.of("gold"), "large");
        TestExchange exchange =
                TestExchange.of("GET /").identifiedAs(new Identity(acme, "jwt", Set.of("x"), Map.of(), new byte[0]));

        assertThat(filter(rule).names(exchange)).isEqualTo(names);
    }

    @ParameterizedTest
    @CsvSource({"api-key, search, true", "api-key, delete, false", "jwt, delete, true", "jwt, other, false"})
    void aToolIsOfferedIfTheCallerMayCallItOrLacksOnlyScopes(String method, String tool, boolean offered) {
        AccessRule rule = new AccessRule.AnyOf(List.of(
                cel("mcp.tool == 'search' && mcp.method == 'tools/call'"),
                new AccessRule.AllOf(List.of(cel("mcp.tool == 'delete'"), new AccessRule.Scope("write")))));

        assertThat(filter(rule).wouldAllow(exchange(method, "gold", Set.of()), new McpCall("tools/call", tool)))
                .isEqualTo(offered);
    }
}
