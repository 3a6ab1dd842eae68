package io.weir.node.bans.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When strikes and bans count, to the millisecond. */
class BanDecisionsTest {
    private static final BanKey KEY = new BanKey("p", true, "ann", "");

    /** Two strikes within 10 ms lead to a ban of 100 ms. */
    private static final BanTerms TERMS = new BanTerms(2, 10, 100, 1_000, 50, false);

    private final StrikeCounts counts = new StrikeCounts(3, 4);

    private boolean strike(String id, long now) {
        return counts.add(id, TERMS, 1, List.of(), now, now);
    }

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void aStrikeCountsUntilTheEndOfItsWindow(long second, boolean bans) {
        strike("a", 0);

        assertThat(strike("a", second)).isEqualTo(bans);
    }

    @ParameterizedTest
    @CsvSource({"9, 1", "10, 0"})
    void aKeyIsDroppedWithItsLastStrike(long now, int keys) {
        strike("a", 0);
        counts.expire(now);
        assertThat(counts.keys()).isEqualTo(keys);

        counts.forget("a");
        counts.add("late", TERMS, 1, List.of(), 0, now);
        assertThat(counts.keys()).isEqualTo(keys);
    }

    @Test
    void theQuietestKeyIsDroppedOnlyAboveTheLimitOfStrikes() {
        List.of("a", "a", "b", "b").forEach(id -> strike(id, 0));
        assertThat(counts.withRoutes(_ -> true)).containsExactly("a", "b");

        strike("c", 0);
        assertThat(counts.withRoutes(_ -> true)).containsExactly("b", "c");
        assertThat(counts.withRoutes(_ -> false)).isEmpty();
    }

    @Test
    void aKeyRemembersTheRoutesOfItsLastStrikes() {
        assertThat(StrikeCounts.merge(List.of("a", "b", "c", "d"), List.of("e", "a")))
                .containsExactly("e", "a", "b", "c");
    }

    @ParameterizedTest
    @CsvSource({"99, false, 2", "100, true, 2", "149, true, 2", "150, true, 1"})
    void aBanEndsAndIsForgottenOnTime(long now, boolean strikesCount, int times) {
        Ban first = TERMS.next(KEY, null, "", List.of(), 0);

        assertThat(TERMS.counts(now, first)).isEqualTo(strikesCount);
        assertThat(TERMS.next(KEY, first, "", List.of(), now).times()).isEqualTo(times);
    }

    private static Ban ban(String policy, long until, String by, boolean shadow) {
        return new Ban(new BanKey(policy, true, "c" + until, ""), 0, until, until, 1, "", by, shadow, List.of());
    }

    @Test
    void endedBansMakeRoomFirstAndThoseOfAdminsNever() {
        Ban ended = ban("large", 5, "admin", false);
        Ban shadow = ban("small", 90, "", true);
        Ban early = ban("large", 30, "", false);
        Ban late = ban("large", 40, "", false);
        Ban ofSmallPolicy = ban("small", 20, "", false);
        Ban manual = ban("large", 11, "admin", false);

        assertThat(Ban.toEvict(List.of(manual, ofSmallPolicy, late, early, shadow, ended), 9, 10))
                .containsExactly(ended, shadow, early, late, ofSmallPolicy);
    }
}
