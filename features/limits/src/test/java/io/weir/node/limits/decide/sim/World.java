package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.policy.api.testkit.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** One schedule: nodes, the wire between them, the cluster that they form, and what must hold all the time. */
final class World {
    private static final int MAX_TRACED = 4_000;

    /** Short ones, so that pings end and begin again within a schedule. */
    private static final long[] RESTS = {30 * Setting.MS, 200 * Setting.MS, Setting.SECOND, LimitTimes.DEFAULT.rest()};

    private final Setting setting;
    private final Slip slip;
    private final Tally tally;
    private final Scheduler scheduler = new Scheduler();
    private final SplittableRandom random;
    private final Wire wire;
    private final Cluster cluster;
    private final Placement placement;
    private final Map<BucketKey, Promise> promises = new LinkedHashMap<>();
    /** What isolated nodes admit beside the limit: half a bucket each at most, or a bucket of one. */
    private final Map<String, Promise> apart = new HashMap<>();

    private final Map<String, Promise> regional = new HashMap<>();
    private final List<SimNode> all = new ArrayList<>();
    private final boolean tracing;
    private final List<String> trace = new ArrayList<>();
    private final LimitTimes times;
    private int edges;
    private long placedAfter;
    private long cost = 1;
    private Runnable onAdmission = () -> {};
    private BiConsumer<SimNode, BucketKey> onDenial = (_, _) -> {};

    /** The promise is broken. */
    static final class Broken extends RuntimeException {
        private static final long serialVersionUID = 1;

        Broken(String message) {
            super(message);
        }
    }

    World(Setting setting, Slip slip, Tally tally, boolean tracing) {
        this.setting = setting;
        this.slip = slip;
        this.tally = tally;
        this.tracing = tracing;
        this.random = new SplittableRandom(setting.seed() ^ 0x5DEECE66DL);
        boolean drawn = setting.demand() == Traffic.Demand.DRAWN;
        this.times = drawn ? restingAfter(RESTS[random.nextInt(RESTS.length)]) : LimitTimes.DEFAULT;
        this.edges = drawn && random.nextInt(3) == 0 ? random.nextInt(1, 7) : 0;
        this.wire = new Wire(scheduler, random.split(), tally, setting.wire());
        this.cluster = new Cluster(this, random.split());
        this.placement =
                new Placement(this, random.split(), setting.keys().getFirst().partition());
        setting.keys().forEach(key -> promises.put(key, promise(key)));
    }

    private static LimitTimes restingAfter(long rest) {
        LimitTimes usual = LimitTimes.DEFAULT;
        return new LimitTimes(
                usual.lease(),
                usual.ping(),
                usual.silent(),
                usual.wake(),
                usual.shareEnd(),
                usual.fence(),
                usual.confirmed(),
                usual.askAgain(),
                rest);
    }

    private static Promise promise(BucketKey key) {
        return new Promise(key.limit().ratePerSecond(), key.limit().burst());
    }

    /** Runs to its end, or throws {@link Broken}. Prints the last events if they are traced. */
    void run() {
        try {
            begin();
            scheduler.runUntil(setting.duration());
            end();
        } finally {
            trace.forEach(System.out::println);
        }
    }

    /** Runs it, and returns whether the promise was broken. */
    boolean breaks() {
        try {
            run();
            return false;
        } catch (Broken _) {
            return true;
        }
    }

    void begin() {
        for (int i = 0; i < setting.nodes() + edges; i++) {
            node(i >= setting.nodes(), i % regions().count());
        }
        cluster.begin(List.copyOf(all));
        SimNode owner = all.get(random.nextInt(setting.nodes()));
        if (regions().scoped()) {
            return;
        }
        if (placedAfter == 0) {
            placement.begin(owner);
        } else {
            scheduler.after(placedAfter, () -> placement.begin(owner));
        }
        new Chaos(this, random.split()).plan(setting.faults());
        if (setting.demand().isClient()) {
            setting.keys().forEach(key -> new Client(this, key, random.split(), setting.demand()).start());
        }
    }

    void end() {
        all.forEach(SimNode::end);
        tally.schedules.increment();
        tally.events.add(scheduler.count());
        promises.values().forEach(promise -> tally.admissions.add(promise.admitted()));
    }

    private SimNode node(boolean edge, int region) {
        SimNode node = new SimNode(this, "node" + all.size(), edge, region, Clock.draw(random), random.split());
        all.add(node);
        return node;
    }

    /** A new node joins. */
    void newcomer(boolean edge) {
        newcomer(edge, all.size() % regions().count());
    }

    void newcomer(boolean edge, int region) {
        cluster.join(node(edge, region));
    }

    Regions regions() {
        return wire.regions;
    }

    /** The cluster begins with so many edge nodes. */
    void edges(int count) {
        edges = count;
    }

    List<SimNode> nodes() {
        return all;
    }

    int edges() {
        return edges;
    }

    LimitTimes times() {
        return times;
    }

    /** It is a member now, and takes traffic. */
    void serve(SimNode node) {
        node.serve(setting.keys().stream()
                .map(key -> new Traffic(
                        this, node, key, promises.getOrDefault(key, promise(key)), random.split(), setting.demand()))
                .toList());
    }

    void admitted(SimNode node, BucketKey key, Promise promise) {
        if (tracing) {
            trace(node, "admits");
        }
        if (regions().scoped()) {
            promise = regional.computeIfAbsent(node.region + " " + key, _ -> promise(key));
        } else if (node.hasAdmittedApart()) {
            LimitSpec limit = key.limit();
            long parts = Math.min(2, limit.burst());
            promise = apart.computeIfAbsent(
                    node + " " + key,
                    _ -> new Promise(limit.ratePerSecond() / parts, (limit.burst() + parts - 1) / parts));
            tally.apart.increment();
        }
        if (!promise.admit(scheduler.now())) {
            throw new Broken("seed " + setting.seed() + ": at " + scheduler.now() / 1e9 + " s " + node
                    + " admits one too many of " + key.limit() + ": " + promise.worst() + " over some window; "
                    + setting);
        }
        onAdmission.run();
        if (cost > 1) {
            scheduler.after(
                    Setting.MS,
                    node,
                    () -> node.leases().charge(node.leases().table(key.limit()), key.bytes(), cost - 1, node.now()));
        }
    }

    /** Handovers take less than half a second, and nothing that is handed over gets lost. */
    boolean isPrompt() {
        return setting.demand() == Traffic.Demand.WITHIN;
    }

    void denied(SimNode node, BucketKey key) {
        trace(node, "denies");
        onDenial.accept(node, key);
    }

    /** The cluster is new: the partition gets its first owner so much later than the nodes begin. */
    void placeAfter(long nanos) {
        placedAfter = nanos;
    }

    boolean reportsCosts() {
        return cost > 1;
    }

    /** Each response reports this cost. */
    void reportCost(long tokens) {
        cost = tokens;
    }

    /** Called at each denial. */
    void onDenial(BiConsumer<SimNode, BucketKey> action) {
        onDenial = action;
    }

    /** Called at each admission. */
    void onAdmission(Runnable action) {
        onAdmission = action;
    }

    void trace(Object who, Object what) {
        if (tracing) {
            add(who + " " + what);
        }
    }

    void trace(SimNode from, SimNode to, Object message) {
        if (tracing) {
            add(from + " > " + to + " " + message);
        }
    }

    private void add(String line) {
        trace.add("%.6f %s".formatted(scheduler.now() / 1e9, line));
        if (trace.size() > 2 * MAX_TRACED) {
            trace.subList(0, MAX_TRACED).clear();
        }
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Wire wire() {
        return wire;
    }

    Cluster cluster() {
        return cluster;
    }

    Placement placement() {
        return placement;
    }

    Slip slip() {
        return slip;
    }

    Tally tally() {
        return tally;
    }
}
