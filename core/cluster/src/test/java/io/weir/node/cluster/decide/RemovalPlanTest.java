package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The members are letters, the oldest first. {@code a>b} is a report of a about b, and {@code a-b} stands for both reports. */
final class RemovalPlanTest implements RemovalPlan.Effects {
    private final RemovalPlan plan = new RemovalPlan(this, 0);
    private final Map<String, String> entries = new HashMap<>();
    private final List<Write> written = new ArrayList<>();
    private final List<String> downed = new ArrayList<>();
    private Set<String> fenced = Set.of();
    private long millis;

    private record Write(Map<String, String> expected, Map<String, String> texts) {}

    @ParameterizedTest
    @CsvSource({
        "abc,   a-c,             b, c",
        "abc,   a-c,             c, a",
        "abc,   a-b,             c, b",
        "abcde, b-d b-e,         a, b",
        "abcde, b-d b-e,         b, e",
        "abc,   a-c b>a,         b, c",
        "abc,   '',              a,",
        "abc,   a>c b>c,         a,",
        "abc,   b-c a>c,         a,",
        "abc,   a>b a>c,         b,",
        "abcde, b-c a>e b>e c>e d>e, a, c"
    })
    void removesOneEndOfABrokenLinkAndLeavesLostMembersToTheResolver(
            String members, String reports, String leader, @Nullable String removed) {
        run(view(members, reports, leader, false), 2_000);

        assertThat(written.stream().flatMap(write -> write.texts.keySet().stream()))
                .containsExactlyElementsOf(Stream.ofNullable(removed).toList());
    }

    @ParameterizedTest
    @CsvSource({"a-c, false, 2000", "a-c, true, 30000", "a>c, false, 30000"})
    void waitsLongerIfANodeMayBeSlow(String reports, boolean overloaded, long waitMillis) {
        RemovalPlan.View view = view("abc", reports, "b", overloaded);
        run(view, waitMillis - 250);
        assertThat(written).isEmpty();
        run(view, 0);
        assertThat(written).hasSize(1);
    }

    @Test
    void waitsAgainWhenTheLinkMoves() {
        run(view("abc", "a-c", "b", false), 1_500);
        run(view("abc", "b-c", "b", false), 1_500);
        assertThat(written).isEmpty();
    }

    @Test
    void writesNothingWithoutALeader() {
        run(new RemovalPlan.View("a", view("abc", "a-c", "b", false).members(), Optional.empty(), false), 60_000);
        assertThat(written).isEmpty();
    }

    @Test
    void anEntryIsWrittenOnlyWhileNoMemberHasOne() {
        run(view("abc", "a-c", "b", false), 2_000);
        assertThat(written).containsExactly(new Write(Map.of("a", "", "b", "", "c", ""), Map.of("c", "a")));

        entries.put("a", "c");
        run(view("abc", "a-c", "b", false), 10_000);
        assertThat(written).hasSize(1);
    }

    @Test
    void aMemberIsFencedAtOnceAndDownedAfterFourSecondsAlsoIfItsLinkHasReturned() {
        entries.put("c", "b");
        run(view("abc", "", "b", false), 3_750);
        assertThat(fenced).containsExactly("c");
        assertThat(downed).isEmpty();
        assertThat(plan.isBusy()).isTrue();

        run(view("abc", "", "b", false), 0);
        assertThat(downed).containsExactly("c");
        run(view("ab", "", "b", false), 0);
        assertThat(fenced).containsExactly("c");
        assertThat(plan.isBusy()).isFalse();
    }

    @Test
    void theEntryOfAFormerMemberRemovesNobodyAndBlocksNoRemoval() {
        entries.put("b", "z");
        run(view("abc", "", "b", false), 10_000);
        assertThat(fenced).isEmpty();
        assertThat(downed).isEmpty();

        run(view("abc", "a-c", "b", false), 2_000);
        assertThat(written.getFirst().expected).containsEntry("b", "z");
    }

    /** Observes at each tick up to and including the end, and then moves on by one. */
    private void run(RemovalPlan.View view, long forMillis) {
        for (long end = millis + forMillis; millis <= end; millis += RemovalPlan.TICK.toMillis()) {
            plan.observe(view, Map.copyOf(entries), Duration.ofMillis(millis).toNanos());
        }
    }

    private static RemovalPlan.View view(String members, String reports, String leader, boolean overloaded) {
        List<String> names = List.of(members.split(""));
        List<RemovalPlan.Node> nodes = names.stream()
                .map(name -> new RemovalPlan.Node(
                        name,
                        names.indexOf(name),
                        true,
                        names.stream()
                                .filter(other -> Stream.of(name + ">" + other, name + "-" + other, other + "-" + name)
                                        .anyMatch(reports::contains))
                                .collect(Collectors.toSet())))
                .toList();
        return new RemovalPlan.View("a", nodes, Optional.of(leader), overloaded);
    }

    @Override
    public void write(Map<String, String> expected, Map<String, String> texts) {
        written.add(new Write(expected, texts));
    }

    @Override
    public void fence(Set<String> ids) {
        fenced = ids;
    }

    @Override
    public void down(String id) {
        downed.add(id);
    }
}
