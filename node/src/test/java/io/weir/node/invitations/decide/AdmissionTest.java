package io.weir.node.invitations.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.invitations.decide.Admission.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class AdmissionTest {
    private static final Instant NOW = Instant.parse("2027-01-04T12:00:00Z");
    private static final long MILLIS = NOW.toEpochMilli();
    private static final String TOKEN = "0123456789abcdef";
    private static final String ID = Invitation.idOf(TOKEN);

    /** A machine that may join, until a row changes something. */
    static final class Case {
        String tokenRole = "auto";
        int nodes = 2;
        int used = 1;
        long expires = MILLIS + 1;
        boolean ended;
        Optional<InvitedNode> earlier = Optional.empty();
        String name = "new";
        String host = "10.0.0.3";
        int release = 7;
        long clock = MILLIS;
        String data = "";
        List<String> secrets = List.of();
        String role = "auto";
        String region = "";
        boolean hasRegions;

        Case reusable() {
            nodes = 0;
            tokenRole = "edge";
            return this;
        }

        Case after(String key, String formerHost, boolean joined) {
            earlier = Optional.of(new InvitedNode(key, formerHost, 7401, ID, false, MILLIS - 1_000, joined));
            return this;
        }

        Optional<Rejection> rejection() {
            return new Admission(
                            new Invitation(TOKEN, tokenRole, nodes, used, 0, expires, "admin", ended),
                            earlier,
                            new Applicant(
                                    name,
                                    host,
                                    7400,
                                    7401,
                                    "",
                                    release,
                                    "0." + release + ".0",
                                    clock,
                                    data,
                                    secrets,
                                    role,
                                    region),
                            "own key",
                            new Admission.Cluster(
                                    "ours",
                                    Map.of("10.0.0.1 7400", "first"),
                                    Set.of("first", "away"),
                                    7,
                                    "0.7.0",
                                    List.of("current", "former"),
                                    hasRegions))
                    .rejection(NOW);
        }
    }

    private static Arguments row(String name, String problem, Consumer<Case> change) {
        return Arguments.of(name, problem, change);
    }

    static Stream<Arguments> rows() {
        return Stream.of(
                row("the last use, in the last millisecond", "", _ -> {}),
                row("all uses are gone", "token-used", one -> one.used = 2),
                row("a repeated join costs no use", "", one -> one.after("own key", "10.0.0.3", false).used = 2),
                row(
                        "another key does not repeat it",
                        "token-used",
                        one -> one.after("other", "10.0.0.3", false).used = 2),
                row("expired", "token-expired", one -> one.expires = MILLIS),
                row(
                        "repeated too late",
                        "token-expired",
                        one -> one.after("own key", "10.0.0.3", false).expires = MILLIS),
                row("ended by a rotation", "token-ended", one -> one.ended = true),
                row("reusable", "", one -> one.reusable().used = 500),
                row("a minute ahead", "", one -> one.clock = MILLIS + 60_000),
                row("further ahead", "wrong-clock", one -> one.clock = MILLIS + 60_001),
                row("behind", "wrong-clock", one -> one.clock = MILLIS - 60_001),
                row("the next release", "", one -> one.release = 8),
                row("the one after that", "other-release", one -> one.release = 9),
                row("an earlier release", "other-release", one -> one.release = 6),
                row("a member's name", "name-in-use", one -> one.name = "first"),
                row("a member's address", "address-in-use", one -> one.host = "10.0.0.1"),
                row("the name of a stopped node", "name-in-use", one -> one.after("other", "10.0.0.2", true)),
                row("the name of a node that joins", "name-in-use", one -> one.after("other", "10.0.0.2", false)),
                row("the same machine with an empty disk", "", one -> one.after("other", "10.0.0.3", true)),
                row("its data on another machine", "", one -> one.after("other", "10.0.0.2", true).data = "ours"),
                row("an autoscaled node with a voter's name", "name-in-use", one -> one.reusable().name = "away"),
                row("or an invited node's", "name-in-use", one -> one.reusable().after("other", "10.0.0.3", true)),
                row(
                        "an autoscaled node that joins",
                        "name-in-use",
                        one -> one.reusable().earlier =
                                Optional.of(new InvitedNode("other", "10.0.0.2", 7401, ID, true, MILLIS, false))),
                row(
                        "one that has given up",
                        "",
                        one -> one.reusable().earlier =
                                Optional.of(new InvitedNode("other", "10.0.0.2", 7401, ID, true, 0, false))),
                row(
                        "one that has had exactly its two minutes",
                        "",
                        one -> one.reusable().earlier = Optional.of(
                                new InvitedNode("other", "10.0.0.2", 7401, ID, true, MILLIS - 120_000, false))),
                row("a core node with a token for edge nodes", "other-role", one -> one.reusable().role = "core"),
                row("its own role", "", one -> one.role = "edge"),
                row("no region", "no-region", one -> one.hasRegions = true),
                row("the first region", "", one -> one.region = "eu"),
                row("the cluster's secret", "", one -> one.secrets = List.of("current")),
                row("the step before of a rotation", "", one -> one.secrets = List.of("former", "current")),
                row("only the former secret", "other-secret", one -> one.secrets = List.of("former")),
                row("a secret that the cluster lacks", "other-secret", one -> one.secrets = List.of("next", "current")),
                row("other data", Admission.OTHER_CLUSTER, one -> one.data = "theirs"),
                row("data is the last obstacle", "wrong-clock", one -> {
                    one.data = "theirs";
                    one.clock = 0;
                }));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void decides(String name, String problem, Consumer<Case> change) {
        Case one = new Case();
        change.accept(one);
        assertThat(one.rejection().map(Rejection::problem).orElse("")).as(name).isEqualTo(problem);
    }

    @Test
    void eachUseCountsUnlessTheInvitationIsReusable() {
        Invitation two = new Invitation(TOKEN, "auto", 2, 0, 0, MILLIS + 1, "admin", false);
        assertThat(two.afterUse().admitsAt(NOW)).isTrue();
        assertThat(two.afterUse().afterUse().admitsAt(NOW)).isFalse();

        Invitation reusable = new Invitation(TOKEN, "edge", 0, 0, 0, MILLIS + 1, "admin", false);
        assertThat(reusable.afterUse()).isEqualTo(reusable);
    }

    @Test
    void aRejectionNamesTheUsesOfTheTokenAndTheStateOfTheNamesake() {
        Case one = new Case();
        one.used = 2;
        assertThat(one.rejection().orElseThrow().message())
                .startsWith("the token has been used by all of its 2 nodes.");
        one.nodes = 1;
        assertThat(one.rejection().orElseThrow().message()).startsWith("the token has been used.");

        assertThat(new Case()
                        .after("other", "10.0.0.2", false)
                        .rejection()
                        .orElseThrow()
                        .message())
                .contains("which is joining");
        assertThat(new Case()
                        .after("other", "10.0.0.2", true)
                        .rejection()
                        .orElseThrow()
                        .message())
                .contains("weir delete node new");
    }

    @Test
    void aReusableInvitationWarnsBeforeItsEndAndOutlastsItsCertificates() {
        Instant end = NOW.plus(Duration.ofDays(365));
        Invitation year = new Invitation(TOKEN, "edge", 0, 0, MILLIS, end.toEpochMilli(), "admin", false);
        assertThat(year.needsSuccessorAt(end.minus(Duration.ofDays(31)))).isFalse();
        assertThat(year.needsSuccessorAt(end.minus(Duration.ofDays(29)))).isTrue();
        assertThat(year.endedAt(NOW).needsSuccessorAt(NOW)).isTrue();
        assertThat(year.obsoleteAt(end.plus(Invitation.SHORT_LIFE))).isFalse();
        assertThat(year.obsoleteAt(end.plus(Duration.ofDays(32)))).isTrue();
    }

    @Test
    void eachStepOfARotationNeedsMoreOfANode() {
        assertThat(RotationStep.TRUST.lacks("new", Set.of("old"), "old")).isPresent();
        assertThat(RotationStep.TRUST.lacks("new", Set.of("old", "new"), "old")).isEmpty();
        assertThat(RotationStep.ISSUE.lacks("new", Set.of("old", "new"), "old")).isPresent();
        assertThat(RotationStep.ISSUE.lacks("new", Set.of("old", "new"), "new")).isEmpty();
        assertThat(RotationStep.DROP.lacks("new", Set.of("old", "new"), "new")).isPresent();
        assertThat(RotationStep.DROP.lacks("new", Set.of("new"), "new")).isEmpty();
    }
}
