package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.ConfigService.Revision;
import io.weir.node.admin.ConfigService.RevisionState;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.cluster.ConfigMark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RevisionHistoryTest {
    private final List<ConfigMark> all = new ArrayList<>(List.of(ConfigMark.NONE));

    private static ConfigMark after(ConfigMark base, boolean byController, String hash) {
        return new ConfigMark(
                base.number() + 1,
                hash,
                base.number(),
                base.hash(),
                0,
                "kubernetes",
                null,
                base.nextAncestry(byController));
    }

    private ConfigMark add(boolean byController) {
        all.add(after(all.getLast(), byController, "h" + all.size()));
        return all.getLast();
    }

    private static Map<String, ConfigMark> byId(Collection<ConfigMark> marks) {
        return marks.stream().collect(Collectors.toMap(mark -> Long.toString(mark.number()), mark -> mark));
    }

    @Test
    void keepsTheLastManualRevisionsAndTheirBasesWhateverTheControllerDoes() {
        Random random = new Random(Seeds.ofCommit());
        Set<ConfigMark> kept = Set.of();
        for (int run = 0; run < 130; run++) {
            for (int left = random.nextInt(8) == 0 ? random.nextInt(150) : random.nextInt(3); left >= 0; left--) {
                kept = RevisionHistory.retained(kept, add(left > 0));
            }
            List<ConfigMark> manual =
                    all.stream().skip(1).filter(mark -> !mark.byController()).toList();
            List<ConfigMark> last = manual.subList(Math.max(0, manual.size() - 100), manual.size());

            assertThat(kept.stream().filter(mark -> !mark.byController())).containsExactlyInAnyOrderElementsOf(last);
            assertThat(kept)
                    .containsAll(last.stream()
                            .skip(1)
                            .map(mark -> all.get((int) mark.base()))
                            .toList())
                    .hasSizeLessThanOrEqualTo(300);
            assertThat(last.getLast().manualCount()).isEqualTo(manual.size());
            assertThat(RevisionHistory.ancestors(byId(kept), all.getLast()))
                    .noneMatch(revision -> revision.state() == RevisionState.APART);
        }
    }

    @Test
    void tellsADivergentRevisionFromAnAncestorAcrossAGap() {
        add(false);
        for (int i = 0; i < 8; i++) {
            add(true);
        }
        ConfigMark divergent = after(all.get(3), false, "x4");
        ConfigMark afterDivergent = after(divergent, true, "x5");
        List<ConfigMark> kept =
                List.of(all.get(1), all.get(2), all.get(3), divergent, afterDivergent, all.get(8), all.get(9));

        assertThat(RevisionHistory.ancestors(byId(kept), all.get(9)))
                .filteredOn(revision -> revision.state() == RevisionState.APART)
                .map(Revision::id)
                .containsExactly("5", "4");
    }

    @Test
    void aClusterWithoutTheControllerHasNoAncestry() {
        add(false);
        assertThat(add(false).ancestry()).isNull();
    }
}
