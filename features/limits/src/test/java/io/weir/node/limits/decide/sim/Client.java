package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitSpec;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One client behind a load balancer: each request goes to any node. It keeps to nine tenths of the rate and four fifths of the burst,
 * now and then with all that it has left at once.
 */
final class Client {
    private static final double RATE = 0.9;
    private static final double BURST = 0.8;
    private static final double FAR = 0.1;

    private final World world;
    private final BucketKey key;
    private final SplittableRandom random;
    private final double burst;
    private final double perNano;
    private double tokens;
    private long last;

    Client(World world, BucketKey key, SplittableRandom random, Traffic.Demand demand) {
        this.world = world;
        this.key = key;
        this.random = random;
        LimitSpec limit = key.limit();
        boolean far = demand == Traffic.Demand.FAR_WITHIN;
        this.burst = far ? 1 : Math.max(1, BURST * limit.burst());
        this.perNano = (far ? FAR : RATE) * limit.ratePerSecond() / 1e9;
        this.tokens = burst;
    }

    /** Once the nodes know each other. */
    void start() {
        world.scheduler().after(Setting.SECOND / 2, this::arrive);
    }

    private void arrive() {
        long now = world.scheduler().now();
        tokens = Math.min(burst, tokens + perNano * (now - last));
        last = now;
        List<SimNode> able = world.cluster().able();
        if (tokens >= 1
                && !able.isEmpty()
                && able.get(random.nextInt(able.size())).request(key)) {
            tokens--;
        }
        world.scheduler().after(pause(), this::arrive);
    }

    private long pause() {
        long single = (long) (1 / perNano);
        return switch (random.nextInt(4)) {
            case 0 -> random.nextLong(2 * single + 1);
            case 1 -> random.nextInt(8) == 0 ? (long) (burst * single * random.nextDouble()) : single;
            default -> random.nextLong(Setting.MS);
        };
    }
}
