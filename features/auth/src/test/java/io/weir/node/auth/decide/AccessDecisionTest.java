package io.weir.node.auth.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.expression.Expression;
import io.weir.config.model.AccessRule;
import io.weir.config.model.AccessRule.AllOf;
import io.weir.config.model.AccessRule.AnyOf;
import io.weir.config.model.AccessRule.Anyone;
import io.weir.config.model.AccessRule.Authenticated;
import io.weir.config.model.AccessRule.Claim;
import io.weir.config.model.AccessRule.ConsumerNamed;
import io.weir.config.model.AccessRule.Group;
import io.weir.config.model.AccessRule.Method;
import io.weir.config.model.AccessRule.Not;
import io.weir.config.model.AccessRule.Plan;
import io.weir.config.model.AccessRule.Scope;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class AccessDecisionTest {
    private static final AccessRule YES = new Group("gold");
    private static final AccessRule NO = new Group("iron");
    private static final AccessRule UNKNOWN = new Claim("absent", "x");

    private static final List<AccessRule> CEL = List.of(
            cel("consumer.claims.absent == 'x' || request.method == 'GET'"),
            cel("!('gold' in consumer.groups) && request.method == 'POST'"),
            cel("consumer.claims.dept != 'sales'"));

    /** The rule, what it says of acme, what it says of nobody, why. */
    static Stream<Arguments> rules() {
        return Stream.of(
                row(new Anyone(), Ternary.YES, Ternary.YES, "everybody"),
                row(new Authenticated(), Ternary.YES, Ternary.UNKNOWN, "somebody"),
                row(new Group("gold"), Ternary.YES, Ternary.UNKNOWN, "one of its groups"),
                row(new Group("Gold"), Ternary.NO, Ternary.UNKNOWN, "names have a case"),
                row(new Group("/eu/staff"), Ternary.YES, Ternary.UNKNOWN, "groups of tokens may be paths"),
                row(new Scope("orders:read"), Ternary.YES, Ternary.UNKNOWN, "its scope"),
                row(new Scope("orders:write"), Ternary.NO, Ternary.UNKNOWN, "another scope"),
                row(new ConsumerNamed("acme"), Ternary.YES, Ternary.UNKNOWN, "its name"),
                row(new ConsumerNamed(""), Ternary.NO, Ternary.UNKNOWN, "nobody's name is nobody"),
                row(new Plan("large"), Ternary.YES, Ternary.UNKNOWN, "its plan"),
                row(new Claim("dept", "sales"), Ternary.YES, Ternary.UNKNOWN, "text"),
                row(new Claim("dept", "sale"), Ternary.NO, Ternary.UNKNOWN, "other text"),
                row(new Claim("level", "7"), Ternary.YES, Ternary.UNKNOWN, "a number as text"),
                row(new Claim("beta", "true"), Ternary.YES, Ternary.UNKNOWN, "a truth as text"),
                row(new Claim("roles", "clerk"), Ternary.YES, Ternary.UNKNOWN, "in a list"),
                row(new Claim("roles", "3"), Ternary.YES, Ternary.UNKNOWN, "a number in a list"),
                row(new Claim("roles", "boss"), Ternary.NO, Ternary.UNKNOWN, "not in the list"),
                row(new Claim("realm_access.roles", "admin"), Ternary.YES, Ternary.UNKNOWN, "within another claim"),
                row(new Claim("https://id.example.com/tier", "one"), Ternary.YES, Ternary.UNKNOWN, "dots in the name"),
                row(new Claim("realm_access", "x"), Ternary.UNKNOWN, Ternary.UNKNOWN, "a mapping is no value"),
                row(new Claim("absent", "x"), Ternary.UNKNOWN, Ternary.UNKNOWN, "no such claim"),
                row(new Claim("dept.absent", "x"), Ternary.UNKNOWN, Ternary.UNKNOWN, "nothing within text"),
                row(new Not(new Claim("absent", "x")), Ternary.UNKNOWN, Ternary.UNKNOWN, "not knowing is no reason"),
                row(new Not(new Group("gold")), Ternary.NO, Ternary.UNKNOWN, "it is in the group"),
                row(new Not(new Group("iron")), Ternary.YES, Ternary.UNKNOWN, "it is not; of nobody it cannot be said"),
                row(new Method(List.of("GET", "PUT")), Ternary.YES, Ternary.YES, "one of the methods"),
                row(new Method(List.of("POST")), Ternary.NO, Ternary.NO, "another method"),
                row(cel("consumer.claims.level > 5"), Ternary.YES, Ternary.UNKNOWN, "an expression about a claim"),
                row(cel("consumer.claims.absent > 5"), Ternary.UNKNOWN, Ternary.UNKNOWN, "that does not exist"),
                row(new Not(cel("consumer.claims.absent > 5")), Ternary.UNKNOWN, Ternary.UNKNOWN, "no reason either"),
                row(
                        new Not(cel("'iron' in consumer.groups")),
                        Ternary.YES,
                        Ternary.UNKNOWN,
                        "of nobody it cannot be said"),
                row(cel("request.method == 'GET'"), Ternary.YES, Ternary.YES, "an expression about the request"),
                row(new AllOf(List.of()), Ternary.NO, Ternary.NO, "nothing at all lets nobody pass"),
                row(new AnyOf(List.of()), Ternary.NO, Ternary.NO, "nor does nothing of nothing"));
    }

    private static AccessRule cel(String text) {
        return new AccessRule.Cel(text, Expression.check(text).variables());
    }

    private static Arguments row(AccessRule rule, Ternary acme, Ternary nobody, String reason) {
        return Arguments.of(rule, acme, nobody, reason);
    }

    @ParameterizedTest(name = "{0}: {3}")
    @MethodSource("rules")
    void aRuleIsAskedOfSomebodyAndOfNobody(AccessRule rule, Ternary acme, Ternary nobody, String reason) {
        AccessCondition decision = AccessCondition.of(rule);
        assertThat(decision.evaluate(TestSubject.acme())).as(reason).isEqualTo(acme);
        assertThat(decision.evaluate(TestSubject.NOBODY)).as(reason).isEqualTo(nobody);
    }

    static Stream<Arguments> combinations() {
        return Stream.of(
                Arguments.of(YES, YES, Ternary.YES, Ternary.YES),
                Arguments.of(YES, NO, Ternary.NO, Ternary.YES),
                Arguments.of(YES, UNKNOWN, Ternary.UNKNOWN, Ternary.YES),
                Arguments.of(NO, NO, Ternary.NO, Ternary.NO),
                Arguments.of(NO, UNKNOWN, Ternary.NO, Ternary.UNKNOWN),
                Arguments.of(UNKNOWN, UNKNOWN, Ternary.UNKNOWN, Ternary.UNKNOWN));
    }

    @ParameterizedTest(name = "{0} and {1}: {2}; or: {3}")
    @MethodSource("combinations")
    void whatIsNotKnownStaysSoUnlessTheRestDecides(AccessRule one, AccessRule other, Ternary all, Ternary any) {
        for (List<AccessRule> items : List.of(List.of(one, other), List.of(other, one))) {
            assertThat(AccessCondition.of(new AllOf(items)).evaluate(TestSubject.acme()))
                    .isEqualTo(all);
            assertThat(AccessCondition.of(new AnyOf(items)).evaluate(TestSubject.acme()))
                    .isEqualTo(any);
        }
    }

    @Test
    void whoeverMayGetMayHead() {
        AccessCondition reading = AccessCondition.of(new Method(List.of("GET")));
        assertThat(reading.evaluate(TestSubject.acme().with("HEAD"))).isEqualTo(Ternary.YES);
        assertThat(reading.evaluate(TestSubject.acme().with("get"))).isEqualTo(Ternary.NO);
        AccessCondition asking = AccessCondition.of(new Method(List.of("HEAD")));
        assertThat(asking.evaluate(TestSubject.acme().with("GET"))).isEqualTo(Ternary.NO);
    }

    /** Whatever the rule: dropping one's credentials gains nothing that any caller would be refused. */
    @Test
    void nobodyIsLetInWhereSomebodyIsNot() {
        long seed = Seeds.ofCommit();
        Random random = new Random(seed);
        for (int i = 0; i < Scale.of(1_500, 50_000); i++) {
            AccessRule rule = rule(random, 4);
            AccessCondition decision = AccessCondition.of(rule);
            Ternary nobody = decision.evaluate(TestSubject.NOBODY);
            if (nobody != Ternary.UNKNOWN) {
                assertThat(decision.evaluate(TestSubject.acme()))
                        .as("%s, seed %s", rule, seed)
                        .isEqualTo(nobody);
            }
            assertThat(AccessCondition.of(new Not(rule)).evaluate(TestSubject.NOBODY))
                    .as("%s, seed %s", rule, seed)
                    .isEqualTo(nobody.negated());
        }
    }

    private static AccessRule rule(Random random, int depth) {
        int kind = random.nextInt(depth == 0 ? 6 : 9);
        return switch (kind) {
            case 0 -> new Group(random.nextBoolean() ? "gold" : "iron");
            case 1 -> new Scope(random.nextBoolean() ? "orders:read" : "orders:write");
            case 2 -> new Claim(random.nextBoolean() ? "dept" : "absent", "sales");
            case 3 -> new Method(List.of(random.nextBoolean() ? "GET" : "POST"));
            case 4 -> new Authenticated();
            case 5 -> CEL.get(random.nextInt(CEL.size()));
            case 6 -> new Not(rule(random, depth - 1));
            case 7 -> new AllOf(List.of(rule(random, depth - 1), rule(random, depth - 1)));
            default -> new AnyOf(List.of(rule(random, depth - 1), rule(random, depth - 1)));
        };
    }

    static Stream<Arguments> scopes() {
        Scope read = new Scope("orders:read");
        Scope write = new Scope("orders:write");
        Scope admin = new Scope("orders:admin");
        AccessRule both = new AllOf(List.of(write, admin));
        return Stream.of(
                needs(write, Set.of("orders:write"), "the one that is missing"),
                needs(
                        new AllOf(List.of(read, write)),
                        Set.of("orders:read", "orders:write"),
                        "all, for a token that has all"),
                needs(new AnyOf(List.of(both, write)), Set.of("orders:write"), "the least of the alternatives"),
                needs(new AnyOf(List.of(NO, write)), Set.of("orders:write"), "the alternative that scopes open"),
                needs(new AllOf(List.of(YES, write)), Set.of("orders:write"), "the rest holds"),
                needs(new AllOf(List.of(NO, write)), Set.of(), "the rest does not"),
                needs(new AllOf(List.of(UNKNOWN, write)), Set.of(), "nor does what is not known"),
                needs(new AllOf(List.of(new Not(read), write)), Set.of(), "a scope that is too many"),
                needs(NO, Set.of(), "scopes do not matter"),
                needs(new AllOf(List.of()), Set.of(), "nothing would help"));
    }

    private static Arguments needs(AccessRule rule, Set<String> needed, String reason) {
        return Arguments.of(rule, needed, reason);
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource("scopes")
    void theScopesThatWouldHelpAreNamedAndHelp(AccessRule rule, Set<String> needed, String reason) {
        AccessCondition decision = AccessCondition.of(rule);
        TestSubject acme = TestSubject.acme();
        assertThat(decision.evaluate(acme)).isNotEqualTo(Ternary.YES);
        assertThat(decision.neededScopes(acme)).as(reason).isEqualTo(needed);
        if (!needed.isEmpty()) {
            assertThat(decision.evaluate(acme.with(needed))).isEqualTo(Ternary.YES);
        }
    }
}
