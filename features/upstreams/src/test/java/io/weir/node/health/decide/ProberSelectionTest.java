package io.weir.node.health.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ProberSelectionTest {
    private static final int PROBERS = 3;
    private static final int ENDPOINTS = 2_000;

    private final List<String> members = new ArrayList<>();

    ProberSelectionTest() {
        for (int i = 0; i < 10; i++) {
            members.add("pekko://weir@10.0.0." + i + ":7400#" + i);
        }
    }

    @Test
    void everyNodeChoosesTheSameWhateverTheOrderItKnowsThemIn() {
        Random random = new Random(1);
        for (int i = 0; i < ENDPOINTS; i++) {
            List<String> chosen = HealthView.chooseProbers("orders/10.1.0." + i, members, Map.of(), PROBERS);
            List<String> shuffled = new ArrayList<>(members);
            shuffled.addAll(members);
            Collections.shuffle(shuffled, random);
            assertThat(chosen).hasSize(PROBERS).doesNotHaveDuplicates();
            assertThat(HealthView.chooseProbers("orders/10.1.0." + i, shuffled, Map.of(), PROBERS))
                    .isEqualTo(chosen);
        }
    }

    @Test
    void eachZoneHasAProberBeforeOneHasTwo() {
        Map<String, String> zones = Map.of(members.get(0), "a", members.get(1), "b");
        for (int i = 0; i < ENDPOINTS; i++) {
            assertThat(HealthView.chooseProbers("orders/10.1.0." + i, members, zones, PROBERS))
                    .hasSize(PROBERS)
                    .contains(members.get(0), members.get(1));
        }
    }

    @Test
    void theWorkIsSharedEvenly() {
        Map<String, Integer> work = new HashMap<>();
        for (int i = 0; i < ENDPOINTS; i++) {
            HealthView.chooseProbers("orders/10.1.0." + i, members, Map.of(), PROBERS)
                    .forEach(member -> work.merge(member, 1, Integer::sum));
        }
        assertThat(work).hasSize(members.size());
        assertThat(work.values())
                .as("600 each")
                .allSatisfy(count -> assertThat(count).isBetween(520, 680));
    }

    @Test
    void whenAMemberGoesOnlyItsOwnWorkMoves() {
        List<String> left = members.subList(1, members.size());
        for (int i = 0; i < ENDPOINTS; i++) {
            List<String> before =
                    new ArrayList<>(HealthView.chooseProbers("orders/10.1.0." + i, members, Map.of(), PROBERS));
            List<String> after = HealthView.chooseProbers("orders/10.1.0." + i, left, Map.of(), PROBERS);
            before.remove(members.getFirst());
            assertThat(after).containsAll(before);
        }
    }

    @Test
    void whereThereAreFewerAllOfThemProbe() {
        assertThat(HealthView.chooseProbers("e", List.of("b", "a"), Map.of(), PROBERS))
                .containsExactlyInAnyOrder("a", "b");
        assertThat(HealthView.chooseProbers("e", List.of(), Map.of(), PROBERS)).isEmpty();
        assertThat(HealthView.chooseProbers("e", members, Map.of(), 0))
                .as("there are no active checks")
                .isEmpty();
    }
}
