package io.weir.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.soak.Footprint.Resource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FootprintTest {
    @Test
    void findsALeakOf16KibForEachRevision() {
        assertThat(Footprint.growing(samples(revision -> 16_384L * revision))).containsExactly(Resource.HEAP);
    }

    @Test
    void ignoresEarlyGrowthAndOneHighSample() {
        assertThat(Footprint.growing(samples(revision -> 100_000L * Math.min(revision, 150))))
                .isEmpty();
        assertThat(Footprint.growing(samples(revision -> revision == 400 ? 10_000_000 : 0)))
                .isEmpty();
    }

    /** Those of the short run. */
    private static List<Footprint> samples(IntToLongFunction heap) {
        return IntStream.rangeClosed(1, 9)
                .map(sample -> 50 * sample)
                .mapToObj(revision -> {
                    Map<Resource, Long> values = new EnumMap<>(Resource.class);
                    Stream.of(Resource.values()).forEach(resource -> values.put(resource, 0L));
                    values.put(Resource.HEAP, heap.applyAsLong(revision));
                    return new Footprint(revision, values, Map.of());
                })
                .toList();
    }
}
