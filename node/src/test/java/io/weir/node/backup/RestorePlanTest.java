package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AcceptedNames;
import io.weir.node.log.Change;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Sealer;
import io.weir.node.testkit.Secret;
import io.weir.node.tokens.ClusterTokens;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePlanTest {

    private static RestorePlan plan(String set, Map<String, String> live, Map<String, String> saved) {
        return new RestorePlan(
                Map.of(set, live),
                Map.of(set, saved),
                Sealer.UNAVAILABLE,
                new RestorePlan.Target(Secret.of(1), "me", AcceptedNames.NONE));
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

    @Test
    void encryptsRecordsAnewIfTheBackupHasTheirSecret() {
        RestorePlan plan = withSecret(Secret.of(1));

        assertThat(plan.beforeRevision)
                .allMatch(change -> ClusterVault.isReadable(Secret.of(1), change.id(), change.text()))
                .extracting(Change::id)
                .containsExactly("kind/current", "kind/former");
        assertThat(plan.warnings).singleElement().asString().startsWith("kind/foreign is left out");
    }

    @Test
    void namesTheRemedyIfTheClusterHasNoSecret() {
        RestorePlan plan = withSecret(Sealer.UNAVAILABLE);

        assertThat(plan.beforeRevision).isEmpty();
        assertThat(plan.warnings).hasSize(3).allMatch(warning -> warning.contains("set weir.cluster.secret-file"));
    }

    /** The backup was made during a rotation. */
    private static RestorePlan withSecret(Sealer target) {
        Map<String, String> saved = Map.of(
                "kind/current", sealed(2, "current"),
                "kind/former", sealed(3, "former"),
                "kind/foreign", sealed(4, "foreign"));
        return new RestorePlan(
                Map.of(),
                Map.of("vault", saved),
                Secret.of(2, 3),
                new RestorePlan.Target(target, "me", AcceptedNames.NONE));
    }

    @ParameterizedTest
    @CsvSource({"invitations, ''", "invited-nodes, ''", "revoked-nodes, ''", "vault, cluster-authority/"})
    void neitherSavesNorChangesWhoMayJoin(String set, String prefix) {
        RestorePlan plan = plan(set, Map.of(prefix + "live", "1"), Map.of(prefix + "saved", "1"));

        assertThat(RestorePlan.isSaved(set, prefix + "live")).isFalse();
        assertThat(plan.beforeRevision).isEmpty();
        assertThat(plan.afterRevision).isEmpty();
        assertThat(plan.warnings).isEmpty();
    }

    private static String sealed(long secret, String name) {
        return Base64.getEncoder().encodeToString(Secret.of(secret).seal("kind", name, new byte[1]));
    }

    @Test
    void listsWhatItTakesAway() {
        assertThat(plan("revocations", Map.of(), Map.of("id", "text")).undoneAccess)
                .containsExactly("revoke id");
    }

    @ParameterizedTest
    @CsvSource({"revocations", "bans"})
    void keepsWhatWasWithdrawnSinceTheBackup(String set) {
        RestorePlan plan = plan(set, Map.of("later", "1", "renewed", "2"), Map.of("renewed", "1"));
        assertThat(plan.beforeRevision).isEmpty();
        assertThat(plan.afterRevision).isEmpty();
    }

    @Test
    void aRevokedTokenReturnsOnlyByItsName() {
        RestorePlan plan = new RestorePlan(
                Map.of(
                        "admin-tokens",
                        Map.of("1", ClusterTokens.REVOKED, "2", ClusterTokens.REVOKED, "3", ClusterTokens.REVOKED)),
                Map.of("admin-tokens", Map.of("1", token("leaked"), "2", token("wanted"))),
                Sealer.UNAVAILABLE,
                new RestorePlan.Target(Secret.of(1), "me", new AcceptedNames(Set.of("wanted"))));
        assertThat(plan.afterRevision).extracting(Change::id).containsExactly("2");
        assertThat(plan.withheld).containsExactly("leave the admin token leaked revoked");
    }
}
