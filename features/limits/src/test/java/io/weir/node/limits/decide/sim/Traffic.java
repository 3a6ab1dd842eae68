package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitCell;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Requests for one key at one node: they arrive, are admitted or denied, or wait for a lease. */
final class Traffic {
    enum Demand {
        DRAWN,
        /** Always more than there is. */
        SATURATED,
        /** Of a {@link Client} just within the limit. */
        WITHIN,
        /** Of a {@link Client} at a tenth of the limit. */
        FAR_WITHIN,
        /** The test sends the requests. */
        SCRIPTED;

        boolean isClient() {
            return this == WITHIN || this == FAR_WITHIN;
        }
    }

    private final World world;
    private final SimNode node;
    private final BucketKey key;
    private final Promise promise;
    private final SplittableRandom random;
    private final double perNano;
    private final long interval;
    private final Demand demand;
    private final boolean saturated;
    private final boolean bursty;
    private final ArrayDeque<Long> waiting = new ArrayDeque<>();
    private boolean on = true;
    private boolean stopped;

    Traffic(World world, SimNode node, BucketKey key, Promise promise, SplittableRandom random, Demand demand) {
        this.world = world;
        this.node = node;
        this.key = key;
        this.promise = promise;
        this.random = random;
        this.demand = demand;
        this.saturated = demand == Demand.SATURATED || random.nextInt(3) == 0;
        this.bursty = demand == Demand.DRAWN && random.nextBoolean();
        double factor = saturated ? 2.5 : random.nextDouble(1.5);
        this.perNano = factor * key.limit().ratePerSecond() / 1e9;
        this.interval = demand == Demand.SATURATED ? 5 * Setting.MS : random.nextLong(10, 60) * Setting.MS;
    }

    void start() {
        if (demand.isClient() || demand == Demand.SCRIPTED) {
            return;
        }
        world.scheduler().after(random.nextLong(interval), node, this::arrive);
    }

    BucketKey key() {
        return key;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
    }

    private void arrive() {
        if (stopped) {
            return;
        }
        long pause = random.nextLong(interval / 2, interval + interval / 2);
        if (bursty && random.nextInt(12) == 0) {
            on = !on;
        }
        if (on) {
            request(count(pause));
        }
        world.scheduler().after(pause, node, this::arrive);
    }

    private long count(long pause) {
        if (bursty && random.nextInt(20) == 0) {
            return key.limit().burst() + 1;
        }
        double expected = perNano * pause;
        long whole = (long) expected + (random.nextDouble() < expected - (long) expected ? 1 : 0);
        return saturated ? Math.max(1, whole) : whole;
    }

    void request(long count) {
        long now = node.now();
        LimitCell cell = cell(now);
        for (long i = 0; i < count; i++) {
            long reply = waiting.isEmpty() ? cell.admit(now) : LimitCell.WAIT;
            if (reply == LimitCell.WAIT && !world.reportsCosts()) {
                reply = node.leases().table(key.limit()).admitOnCredit(key.bytes(), 0, key.bytes().length, now);
            }
            if (reply == LimitCell.WAIT) {
                long rest = count - i;
                node.leases().await(cell, rest);
                for (long j = 0; j < rest; j++) {
                    waiting.add(now);
                }
                node.attendSoon();
                return;
            }
            if (reply >= 0) {
                admitted();
            } else {
                world.denied(node, key);
                return;
            }
        }
    }

    private LimitCell cell(long now) {
        LimitCell cell = node.leases().cell(node.leases().table(key.limit()), key.bytes(), now);
        if (cell == null) {
            throw new AssertionError("the table is full");
        }
        return cell;
    }

    private void admitted() {
        world.admitted(node, key, promise);
    }

    /** As far as the cell knows; the others go on waiting. */
    void decide() {
        if (waiting.isEmpty()) {
            return;
        }
        long now = node.now();
        @Nullable LimitCell cell = node.leases().table(key.limit()).find(key.bytes(), 0, key.bytes().length);
        while (cell != null && !waiting.isEmpty()) {
            long reply = cell.admit(now);
            if (reply == LimitCell.WAIT
                    && now - waiting.element() < cell.maxWaitNanos(LimitCell.MAX_FAILOVER_WAIT_NANOS, now)) {
                node.leases().await(cell, 0);
                return;
            }
            node.leases().decided(cell, 1);
            long waited = now - waiting.remove();
            if (waited > 15 * Setting.MS) {
                world.tally().delayed.increment();
                world.tally().delayedNanos.add(waited);
            }
            if (reply >= 0) {
                admitted();
            } else {
                world.denied(node, key);
            }
        }
    }
}
