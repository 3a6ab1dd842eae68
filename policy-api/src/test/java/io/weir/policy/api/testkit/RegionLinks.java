package io.weir.policy.api.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Five simulated regions with a voter each. Each pair has a round trip of 20 to 250 ms, with jitter and loss. Not thread-safe. */
public final class RegionLinks {
    public static final int REGIONS = 5;
    private static final long MS = 1_000_000;
    private static final int NONE = -1;

    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final long[][] oneWayNanos = new long[REGIONS][REGIONS];
    private final List<Runnable> held = new ArrayList<>();
    private int leader;
    private int cutOff = NONE;
    private long electedNanos;
    private long calls;

    public RegionLinks(Scheduler scheduler, SplittableRandom random) {
        this.scheduler = scheduler;
        this.random = random;
        for (int one = 0; one < REGIONS; one++) {
            for (int other = 0; other < one; other++) {
                oneWayNanos[one][other] = random.nextLong(10 * MS, 125 * MS);
                oneWayNanos[other][one] = oneWayNanos[one][other];
            }
        }
    }

    /** One packet in a hundred is lost, and TCP repeats it. */
    private long delay(int from, int to) {
        long nanos = oneWayNanos[from][to];
        long repetition = from != to && random.nextInt(100) == 0 ? 200 * MS + 2 * nanos : 0;
        return nanos + random.nextLong(MS + nanos / 10) + repetition;
    }

    /** Runs a step at the leader when a majority has it, and its result back in the region. Across a cut, both wait for the repair. */
    public void call(int region, Supplier<Runnable> step) {
        calls++;
        long majority = IntStream.range(0, REGIONS)
                .filter(voter -> voter != cutOff)
                .mapToLong(voter -> delay(leader, voter) + delay(voter, leader))
                .sorted()
                .toArray()[REGIONS / 2];
        long election = Math.max(0, electedNanos - scheduler.now());
        scheduler.after(election + majority, () -> send(region, () -> send(region, step.get())));
    }

    /** One way between the leader and a region. */
    public void send(int region, Runnable arrival) {
        scheduler.after(delay(leader, region), () -> {
            if (region == cutOff) {
                held.add(() -> send(region, arrival));
            } else {
                arrival.run();
            }
        });
    }

    /** Region 0 has the first leader. */
    public void cut(int region) {
        cutOff = region;
        if (leader == region) {
            leader = (leader + 1) % REGIONS;
            electedNanos = scheduler.now() + 5_000 * MS;
        }
    }

    public void heal() {
        cutOff = NONE;
        held.forEach(Runnable::run);
        held.clear();
    }

    public long calls() {
        return calls;
    }
}
