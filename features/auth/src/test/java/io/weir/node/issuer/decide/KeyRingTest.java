package io.weir.node.issuer.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.issuer.decide.KeyRing.Terms;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRingTest {
    private static final long DAY = 86_400;
    private static final Terms TERMS = new Terms(900, 30 * DAY);

    private static List<String> ids(KeyRing ring) {
        return ring.keys().stream().map(KeyRing.Key::id).toList();
    }

    @ParameterizedTest
    @CsvSource({"60, 60, 5", "900, 7200, 600", "86400, 86400, 200000"})
    void keysArePublishedBeforeTheySignAndUntilTheirLastTokenEnds(long lifetime, long rotation, int maxGap) {
        Terms terms = new Terms(lifetime, rotation);
        Random random = new Random(1);
        KeyRing ring = KeyRing.first("", "first", "", 0, terms);
        Map<String, Long> published = new HashMap<>(Map.of("first", -DAY));
        Map<String, Long> needed = new HashMap<>();
        for (long now = 0; published.size() < 40 && now < 200 * rotation; now += 1 + random.nextInt(maxGap)) {
            ring = ring.tidied(now, terms, _ -> true);
            if (ring.needsSuccessor(now, terms)) {
                ring = ring.withSuccessor("at " + now, "", now, terms);
                published.put("at " + now, now);
            }
            long time = now;
            needed.values().removeIf(end -> end + KeyRing.SLACK <= time);
            assertThat(ids(ring)).containsAll(needed.keySet()).hasSizeLessThan(KeyRing.MAX_KEYS);
            String signing = ring.signing(now).id();
            assertThat(published.get(signing)).isLessThan(now - terms.cacheSeconds());
            needed.put(signing, now + lifetime);
        }
        assertThat(needed).doesNotContainKey("first");
        assertThat(published).hasSize(40);
    }

    @Test
    void timesFromAClockThatWasAheadDoNotStopTheRotation() {
        KeyRing ring = KeyRing.first("", "a", "", 0, TERMS)
                .withSuccessor("b", "", 900 * DAY, TERMS)
                .tidied(DAY, TERMS, _ -> true);

        assertThat(ring.signing(DAY).id()).isEqualTo("a");
        assertThat(ring.signing(DAY + 3_600).id()).isEqualTo("b");
        assertThat(ring.needsSuccessor(31 * DAY, TERMS)).isTrue();
    }

    @Test
    void aKeyStaysForTheLongestLifetimeThatItHasSigned() {
        KeyRing ring = KeyRing.first("", "a", "", 0, TERMS)
                .tidied(1, new Terms(DAY, 30 * DAY), _ -> true)
                .withSuccessor("b", "", 2, TERMS);

        assertThat(ids(ring.tidied(DAY, TERMS, _ -> true))).containsExactly("a", "b");
        assertThat(ids(ring.tidied(2 * DAY, TERMS, _ -> true))).containsExactly("b");
    }
}
