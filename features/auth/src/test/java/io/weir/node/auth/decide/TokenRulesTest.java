package io.weir.node.auth.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import io.weir.node.auth.decide.TokenRules.TokenVerdict.Invalid;
import io.weir.node.auth.decide.TokenRules.TokenVerdict.Valid;
import io.weir.policy.api.support.Claims;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenRulesTest {
    private static final TokenRules RULES = new TokenRules(
            List.of("https://id"), Set.of("orders", "stock"), Map.of("tenant", "a"), 30, 0, "at+jwt", false, false);

    private static Map<String, Object> claims() {
        return new HashMap<>(Map.of("iss", "https://id", "aud", "orders", "tenant", "a", "exp", 1000));
    }

    private static Map<String, Object> with(String name, Object value) {
        Map<String, Object> claims = claims();
        claims.put(name, value);
        return claims;
    }

    @ParameterizedTest(name = "{0}={1}: {2}, {3}")
    @CsvSource(
            delimiter = '|',
            value = {
                "iss    | https://id/        | ISSUER   | a slash makes another issuer",
                "iss    | HTTPS://ID         | ISSUER   | case counts",
                "aud    | others             | AUDIENCE | for somebody else",
                "aud    | orders stock       | AUDIENCE | one text is one audience",
                "tenant | b                  | CLAIM    | a claim that is asked for is another",
                "cnf    | a-key              | BOUND    | nobody checks the proof",
                "exp    | soon                | TIME     | no number",
                "nbf    | later              | TIME     | no number",
                "iat    | now                | TIME     | no number",
            })
    void aTokenThatIsNotForUsIsBad(String claim, String value, TokenVerdict.Flaw flaw, String reason) {
        assertThat(RULES.validate("at+jwt", with(claim, value))).as(reason).isEqualTo(new Invalid(flaw));
    }

    @Test
    void withoutAnAudienceOnlyTokensForNobodyInParticularPass() {
        TokenRules none = new TokenRules(List.of(), Set.of(), Map.of(), 0, 0, "", false, false);
        TokenRules any = new TokenRules(List.of(), Set.of("*"), Map.of(), 0, 0, "", false, false);

        assertThat(none.validate("", Map.of("exp", 9))).isInstanceOf(TokenVerdict.Valid.class);
        assertThat(none.validate("", Map.of("exp", 9, "aud", List.of()))).isInstanceOf(TokenVerdict.Valid.class);
        assertThat(none.validate("", claims())).isEqualTo(new Invalid(TokenVerdict.Flaw.AUDIENCE));
        assertThat(any.validate("", claims())).isInstanceOf(TokenVerdict.Valid.class);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void unflaggedAddressesAndBoundTokensEachNeedTheirSetting(boolean email, boolean bound) {
        TokenRules rules = new TokenRules(List.of(), Set.of(), Map.of("email", "a@b.c"), 0, 0, "", email, bound);

        assertThat(
                        rules.validate("", Map.of("exp", 9, "email", "a@b.c", "cnf", Map.of("jkt", "k")))
                                instanceof TokenVerdict.Valid)
                .isEqualTo(email && bound);
    }

    @Test
    void whatIsMissingOrOfAnotherKindIsBad() {
        for (String name : List.of("iss", "aud", "tenant")) {
            Map<String, Object> claims = claims();
            claims.remove(name);
            assertThat(RULES.validate("at+jwt", claims)).as("no " + name).isInstanceOf(Invalid.class);
            for (Object odd :
                    List.of(7, true, List.of(), List.of(7), Map.of("orders", 1), List.of(List.of("orders")))) {
                assertThat(RULES.validate("at+jwt", with(name, odd)))
                        .as(name + " " + odd)
                        .isInstanceOf(Invalid.class);
            }
        }
        assertThat(RULES.validate("JWT", claims())).isEqualTo(new Invalid(TokenVerdict.Flaw.TYPE));
        assertThat(RULES.validate("", claims())).isEqualTo(new Invalid(TokenVerdict.Flaw.TYPE));
        Map<String, Object> endless = claims();
        endless.remove("exp");
        assertThat(RULES.validate("at+jwt", endless)).isEqualTo(new Invalid(TokenVerdict.Flaw.ENDLESS));
    }

    @Test
    void oneOfSeveralAudiencesAndValuesIsEnoughAndTypesHaveALongForm() {
        assertThat(RULES.validate("at+jwt", with("aud", List.of("others", "stock"))))
                .isInstanceOf(Valid.class);
        assertThat(RULES.validate("at+jwt", with("tenant", List.of("b", "a")))).isInstanceOf(Valid.class);
        assertThat(RULES.validate("application/AT+JWT", claims())).isInstanceOf(Valid.class);
    }

    @ParameterizedTest(name = "nbf {0} iat {1} exp {2} at {3}: {4}, {5}")
    @CsvSource(
            delimiter = '|',
            value = {
                "   |     | 1000   | 1029 | true  | leeway after its end",
                "   |     | 1000   | 1030 | false | on its end it is over (RFC 7519 §4.1.4)",
                "900|     | 1000   | 870  | true  | leeway before its beginning",
                "900|     | 1000   | 869  | false | not yet",
                "   | 950 | 1000   | 919  | false | issued in the future",
                "   | 950 | 1000   | 920  | true  | issued by a clock that is ahead",
                "   |     | 1000.9 | 1029 | true  | fractions are allowed",
                "   |     | 1e300  | 5    | true  | as far away as can be",
                "   |     | -1e300 | 5    | false | as long ago as can be",
                "-5 |     | 1000   | 5    | true  | before 1970",
            })
    void aTokenHoldsBetweenItsTimes(Double nbf, Double iat, double exp, long now, boolean holds, String reason) {
        Map<String, Object> claims = with("exp", exp);
        if (nbf != null) {
            claims.put("nbf", nbf);
        }
        if (iat != null) {
            claims.put("iat", iat);
        }
        assertThat(RULES.validate("at+jwt", claims))
                .isInstanceOfSatisfying(
                        Valid.class,
                        good -> assertThat(good.holdsAt(now)).as(reason).isEqualTo(holds));
    }

    @Test
    void anAgeEndsATokenEarlierAndNeedsToBeKnown() {
        TokenRules aged = new TokenRules(List.of(), Set.of("*"), Map.of(), 10, 100, "", false, false);
        assertThat(aged.validate("", Map.of("iat", 500, "exp", 9000))).isEqualTo(new Valid(490, 610));
        assertThat(aged.validate("", Map.of("iat", 500, "exp", 550))).isEqualTo(new Valid(490, 560));
        assertThat(aged.validate("", Map.of("iat", 500))).isEqualTo(new Valid(490, 610));
        assertThat(aged.validate("", Map.of("exp", 550))).isEqualTo(new Invalid(TokenVerdict.Flaw.ENDLESS));
    }

    @Test
    void claimsAreFoundByTheirNameThenByTheWayIntoNestedOnes() {
        Map<String, Object> claims = Map.of(
                "a.b", "whole", "a", Map.of("b", "nested", "roles", List.of("x", 7, "", "y")), "scope", "read  write");
        assertThat(Claims.text(claims, "a.b")).isEqualTo("whole");
        assertThat(Claims.words(claims, "a.roles")).containsExactly("x", "y");
        assertThat(Claims.words(claims, "scope")).containsExactly("read", "write");
        assertThat(Claims.text(claims, "a.c.d")).isEmpty();
        assertThat(Claims.text(claims, "a")).isEmpty();
        assertThat(Claims.words(claims, "scope.x")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"https://a.id.test, true", "https://tenant.id.test, true", "https://other.test/.id.test, false"})
    void aStarInTheHostOfAnIssuerDoesNotReachIntoItsPath(String issuer, boolean matches) {
        assertThat(TokenRules.isIssuer(List.of("https://*.id.test"), issuer)).isEqualTo(matches);
    }
}
