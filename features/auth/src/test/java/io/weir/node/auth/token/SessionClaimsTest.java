package io.weir.node.auth.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.token.Sessions.SessionClaims;
import io.weir.policy.api.support.Claims;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SessionClaimsTest {
    private static Credential.Oidc policy() {
        return policy("");
    }

    private static Credential.Oidc policy(String further) {
        Policy policy = ConfigReader.read("""
                        weir: 1
                        policies:
                          - name: in
                            authenticate: { any-of: [{ oidc: { issuer: "https://id", client-id: c, client-secret: "env:S", groups-claim: groups%s } }] }
                        """.formatted(further), "test.yaml")
                .orThrow()
                .policies()
                .getFirst();
        return (Credential.Oidc)
                ((Policy.Authenticate) policy).requirement().credentials().getFirst();
    }

    @ParameterizedTest
    @ValueSource(strings = {"email", "user.email"})
    void aSessionRemembersThatAnAddressIsNotVerified(String name) {
        for (boolean verified : List.of(true, false)) {
            Map<String, Object> user = Map.of("email", "a@example.com", "email_verified", verified);
            Map<String, Object> kept = SessionClaims.of(
                    policy(", claims: [" + name + "]"), name.equals("email") ? user : Map.of("user", user), "");
            assertThat(Claims.text(Claims.verified(kept, true), name)).isEqualTo(verified ? "a@example.com" : "");
        }
        for (boolean trusted : List.of(true, false)) {
            Map<String, Object> user = Map.of("email", "a@example.com");
            Map<String, Object> kept = SessionClaims.of(
                    policy(", trust-email: " + trusted + ", claims: [" + name + "]"),
                    name.equals("email") ? user : Map.of("user", user),
                    "");
            assertThat(Claims.text(Claims.verified(kept, true), name)).isEqualTo(trusted ? "a@example.com" : "");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes.io", "https://shop.test/claims"})
    void findsClaimsBelowNamesWithDots(String outer) {
        String name = "access." + outer + ".roles";
        Map<String, Object> claims = Map.of("access", Map.of(outer, Map.of("roles", List.of("staff"))));
        Map<String, Object> kept = SessionClaims.of(policy(", claims: ['" + name + "']"), claims, "");
        assertThat(Claims.values(kept, name)).containsExactly("staff");
        assertThat(Claims.isIncomplete(claims, "access." + outer + ".other")).isFalse();
        assertThat(Claims.isIncomplete(Map.of(outer, "text"), outer + ".roles")).isTrue();
        assertThat(Claims.isIncomplete(Claims.incomplete(outer), outer + ".roles"))
                .isTrue();
    }

    @Test
    void aSessionRemembersThatGroupsWereLeftOut() {
        Map<String, Object> overage = Map.of(
                "sub", "alice", "_claim_names", Map.of("groups", "src1"), "_claim_sources", Map.of("src1", Map.of()));
        assertThat(Claims.isIncomplete(SessionClaims.of(policy(), overage, ""), "groups"))
                .isTrue();
        Map<String, Object> implicit = Map.of("sub", "alice", "hasgroups", true);
        assertThat(Claims.isIncomplete(SessionClaims.of(policy(), implicit, ""), "groups"))
                .isTrue();
        Map<String, Object> whole = Map.of("sub", "alice", "groups", List.of("staff"));
        assertThat(Claims.isIncomplete(SessionClaims.of(policy(), whole, ""), "groups"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", keep-groups: [gold]"})
    void aSessionRemembersThatGroupsWereUnreadable(String further) {
        List<Object> unreadable = List.of(
                7, Map.of("banned", Map.of()), List.of(List.of("banned")), List.of("gold", Map.of("name", "banned")));
        for (Object groups : unreadable) {
            Map<String, Object> kept = SessionClaims.of(policy(further), Map.of("sub", "alice", "groups", groups), "");
            assertThat(Claims.isIncomplete(kept, "groups")).as("%s", groups).isTrue();
        }
        Map<String, Object> kept = SessionClaims.of(policy(further), Map.of("groups", unreadable.get(3)), "");
        assertThat(Claims.values(kept, "groups")).containsExactly("gold");
    }
}
