package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.log.Change;
import io.weir.node.testkit.Secret;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestorePlanTest {

    private static RestorePlan plan(String set, Map<String, String> live, Map<String, String> saved) {
        return new RestorePlan(Map.of(set, live), Map.of(set, saved), new RestorePlan.Target(Secret.of(1), "me"));
    }

    @Test
    void replacesAnUnknownSet() {
        RestorePlan plan = plan("~new", Map.of("a", "1", "b", "1", "c", "1"), Map.of("b", "2", "c", "1", "d", "1"));
        assertThat(plan.afterRevision)
                .containsExactly(
                        Change.put("~new", "a", ""), Change.put("~new", "b", "2"), Change.put("~new", "d", "1"));
        assertThat(plan.undoneOther).containsExactly("reset 3 entries of new");
    }

    @Test
    void keepsRegistrationsAndLaterAuditEntries() {
        assertThat(plan("registrations", Map.of("a", "1"), Map.of()).afterRevision)
                .isEmpty();
        assertThat(plan("audit", Map.of("later", "1"), Map.of("old", "1")).afterRevision)
                .containsExactly(Change.put("audit", "old", "1"));
    }

    @Test
    void keepsTheTokensOfTheCallerAndOfNodes() {
        RestorePlan plan = plan(
                "admin-tokens",
                Map.of("1", token("me"), "2", token("later"), "node-a", "x"),
                Map.of("3", token("revoked"), "node-b", "y"));
        assertThat(plan.afterRevision).extracting(Change::id).containsExactly("2", "3");
        assertThat(plan.undoneAccess)
                .containsExactly("delete the admin token later", "make the admin token revoked valid again");
    }

    private static String token(String name) {
        return "00\tadmin\t0\t\tsomebody\t" + name;
    }

    @Test
    void addsOnlyMissingRecordsThatItCanDecrypt() {
        RestorePlan plan = plan(
                "vault",
                Map.of("kind/renewed", sealed(1, "renewed")),
                Map.of(
                        "kind/renewed", sealed(1, "renewed"),
                        "kind/lost", sealed(1, "lost"),
                        "kind/foreign", sealed(2, "foreign")));
        assertThat(plan.beforeRevision).extracting(Change::id).containsExactly("kind/lost");
        assertThat(plan.afterRevision).isEmpty();
        assertThat(plan.warnings).singleElement().asString().startsWith("kind/foreign is left out");
    }

    private static String sealed(long secret, String name) {
        return Base64.getEncoder().encodeToString(Secret.of(secret).seal("kind", name, new byte[1]));
    }

    @Test
    void listsWhatItTakesAway() {
        assertThat(plan("revocations", Map.of(), Map.of("id", "text")).undoneAccess)
                .containsExactly("revoke id");
    }
}
