package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.cache.CacheStores.Authorities;
import io.weir.policy.cache.CacheStores.CachePeers;
import io.weir.policy.cache.GrowingBody.BodyAccumulator;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BodyAccumulatorTest {
    /** Of {@link DiskTierTest#policy}, whose memory has room for 16 of them. */
    private static final int LARGE = 64 << 10;

    private final CacheStore store = new CacheStore(
            DiskTierTest.policy(1 << 20),
            () -> true,
            new CachePeers(System::nanoTime),
            new Authorities(),
            InstantSource.system());

    @Test
    void whatSlowClientsStillReadTakesRoomUntilTheyHaveLeft() {
        List<GrowingBody> read = new ArrayList<>();
        for (BodyAccumulator filling = new BodyAccumulator(store);
                filling.begin(LARGE);
                filling = new BodyAccumulator(store)) {
            GrowingBody body = filling.growing();
            body.enter();
            body.enter();
            filling.end();
            read.add(body);
        }
        assertThat(read).hasSize(16);

        read.getFirst().leave();
        assertThat(begins()).as("one of two has left").isFalse();
        read.getFirst().leave();
        assertThat(begins()).as("both have left").isTrue();
        assertThat(begins()).as("nobody has read that one").isTrue();
    }

    private boolean begins() {
        BodyAccumulator filling = new BodyAccumulator(store);
        boolean begun = filling.begin(LARGE);
        filling.end();
        return begun;
    }
}
