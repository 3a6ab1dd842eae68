package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RoundTripSamplesTest {
    private final RoundTripSamples samples = new RoundTripSamples();

    @Test
    void ignoresTheStartAndOutagesButFollowsALongerRoute() {
        assertThat(after(900, 400)).isEmpty();
        assertThat(after(101, 350, 100, 120)).containsEntry("us", Duration.ofMillis(100));
        assertThat(after(LongStream.range(3_000, 3_020).toArray())).containsEntry("us", Duration.ofMillis(100));
        assertThat(after(LongStream.range(180, 190).toArray())).containsEntry("us", Duration.ofMillis(180));
        assertThat(samples.of(Set.of("ap"))).isEmpty();
    }

    private Map<String, Duration> after(long... millis) {
        LongStream.of(millis).forEach(one -> samples.add("us", Duration.ofMillis(one)));
        return samples.of(Set.of("us"));
    }
}
