package io.weir.config.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.hash.Rendezvous;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BoundedHashTest {
    private final int[] weights = {1, 2, 0, 1, 4};
    private final int[] loads = new int[5];

    private int pick(Balancer balancer, long key) {
        return balancer.pick(weights, 5, new TestRequest(i -> loads[i], i -> Rendezvous.rank(i, key), 0));
    }

    @Test
    void keepsKeysWhereTheyAreWithoutABoundWhileThereIsRoom() {
        for (long key = 0; key < 200; key++) {
            assertThat(pick(new BoundedHash(125), key)).isEqualTo(pick(new RendezvousHash(), key));
        }
    }

    @Test
    void noEndpointExceedsItsBoundUnderAHotKey() {
        Random random = new Random(1);
        for (int total = 1; total <= 800; total++) {
            int picked = pick(new BoundedHash(125), random.nextBoolean() ? 7 : random.nextLong());
            assertThat(++loads[picked]).isLessThanOrEqualTo((int) Math.ceil(1.25 * total * weights[picked] / 8));
        }
        int hot = pick(new RendezvousHash(), 7);
        assertThat(loads[hot]).isGreaterThan(120 * weights[hot]);
    }
}
