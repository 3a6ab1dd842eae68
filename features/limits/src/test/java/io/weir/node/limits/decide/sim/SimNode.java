package io.weir.node.limits.decide.sim;

import io.weir.node.limits.WireSize;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.LimitNode;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.limits.decide.RegionOwner;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.policy.api.testkit.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One process of Weir: its clock, its {@link LimitNode}, its traffic, and its view of the members. */
final class SimNode implements LimitNode.Network, Scheduler.Host {

    private final World world;
    private final String name;
    private final boolean edge;
    final int region;
    private final @Nullable RegionOwner regionOwner;
    private final Clock clock;
    private final NodeLeases leases;
    private final LimitNode limits;
    /** Has room for 30 keys. */
    final KeyCapacity slowCapacity = new KeyCapacity(9_300);

    private final SplittableRandom random;
    private final View view;
    private final List<Traffic> traffic = new ArrayList<>();
    private @Nullable OwnerSeat seat;
    private long pausedUntil;
    private long apart;
    private boolean alive = true;
    private boolean attending;
    /** In true time. */
    private long tickAt = Long.MAX_VALUE;

    SimNode(World world, String name, boolean edge, int region, Clock clock, SplittableRandom random) {
        this.world = world;
        this.name = name;
        this.edge = edge;
        this.clock = clock;
        this.random = random;
        this.leases = new NodeLeases(name, world.times(), this::attendSoon);
        this.limits = new LimitNode(leases, this, slowCapacity, _ -> traffic.forEach(Traffic::decide), now());
        this.view = new View(world, this);
        this.region = region;
        this.regionOwner = world.regions().scoped()
                ? new RegionOwner(name, limits, new int[] {world.placement().partition()}, this::send, now())
                : null;
        if (world.regions().count() > 1) {
            limits.roundTrips(member -> world.regions()
                    .roundTrip(this, world.cluster().nodes(List.of(member)).getFirst()));
        }
    }

    void start() {
        step(now -> {
            if (regionOwner == null) {
                limits.members(view.snapshot(), now);
            } else {
                regionOwner.want();
                regionOwner.members(view.ofRegion(), now);
            }
        });
    }

    /** The limits learn of it a little later than the view. */
    void membersChanged() {
        world.scheduler().after(random.nextLong(20 * Setting.MS), this, this::start);
    }

    void serve(List<Traffic> begun) {
        if (traffic.isEmpty()) {
            traffic.addAll(begun);
            traffic.forEach(Traffic::start);
        }
    }

    /** A client's request, if this node takes any. */
    boolean request(BucketKey key) {
        for (Traffic one : traffic) {
            if (one.key().equals(key) && !one.isStopped()) {
                one.request(1);
                return true;
            }
        }
        return false;
    }

    /** As when it stops, or joins again after a cut. */
    void resign() {
        step(now -> Objects.requireNonNull(regionOwner).resign(now));
    }

    void stopTraffic() {
        traffic.forEach(Traffic::stop);
    }

    /** What the limit agent does with each of its messages. */
    void step(LongConsumer action) {
        if (seat != null) {
            world.slip().fed(seat.state(), view.members(), now());
        }
        action.accept(now());
        if (regionOwner != null) {
            regionOwner.proceed(now());
        }
        limits.send(now());
        long delay = isWaiting() || regionOwner != null && regionOwner.isTakingOver()
                ? LimitNode.BUSY_NANOS
                : limits.nextTick(now());
        if (delay != LimitNode.NEVER && world.scheduler().now() + clock.trueNanos(delay) < tickAt) {
            long due = world.scheduler().now() + clock.trueNanos(delay);
            tickAt = due;
            world.scheduler().after(late(delay), this, () -> tick(due));
        }
    }

    /** Without a stream, because it runs in every step. */
    private boolean isWaiting() {
        for (Traffic one : traffic) {
            if (one.isWaiting()) {
                return true;
            }
        }
        return false;
    }

    private void tick(long due) {
        if (due == tickAt) {
            tickAt = Long.MAX_VALUE;
            world.tally().steps.increment();
            step(now -> {
                limits.tick(now);
                traffic.forEach(Traffic::decide);
            });
        }
    }

    /** A timer of this node; now and then it is rather late. */
    long late(long nanos) {
        long extra = random.nextInt(50) == 0 ? 80 * Setting.MS : Setting.MS;
        return clock.trueNanos(nanos) + random.nextLong(extra);
    }

    void attendSoon() {
        if (!attending) {
            attending = true;
            world.scheduler().after(random.nextLong(Setting.MS), this, this::attend);
        }
    }

    private void attend() {
        attending = false;
        step(_ -> {});
    }

    @Override
    public void send(String member, MemberMessage message) {
        world.tally().steps.increment();
        OwnerSeat owner = seat;
        if (message instanceof Grant grant && owner != null) {
            world.slip().granted(owner, member, grant);
        }
        for (SimNode to : world.cluster().nodes(List.of(member))) {
            if (message instanceof Return back && !back.urgent()) {
                world.scheduler().after(random.nextLong(LimitNode.BUSY_NANOS), this, () -> transmit(to, message));
            } else {
                transmit(to, message);
            }
        }
    }

    private void transmit(SimNode to, MemberMessage message) {
        for (MemberMessage said : world.slip().saying(message)) {
            world.trace(this, to, said);
            if (to.region != region) {
                world.tally().farMessages.increment();
                world.tally().farBytes.add(WireSize.of(said));
            }
            world.wire().send(this, to, () -> to.hear(said, this));
        }
    }

    @Override
    public void route(int partition, LeaseMessage message) {
        SimNode host = world.placement().ownerOr(null);
        if (regionOwner != null) {
            send(regionOwner.head(), message);
        } else if (host == null) {
            world.placement().hold(message, this);
        } else {
            world.wire().send(this, host, () -> host.hearRouted(message, this));
        }
    }

    @Override
    public void start(int partition) {
        world.tally().steps.increment();
        world.placement().want();
    }

    void hearRouted(MemberMessage message, SimNode from) {
        step(now -> limits.receiveRouted(from.name, message, now));
    }

    void hear(MemberMessage message, SimNode from) {
        if (regionOwner != null) {
            step(now -> regionOwner.receive(from.name, message, now));
        } else {
            step(now -> limits.receive(from.name, world.slip().arriving(message, now), now));
        }
    }

    /** Whether the last admission was from a share that the others may not have counted with. */
    boolean hasAdmittedApart() {
        long before = apart;
        apart = leases.counts().isolated();
        return apart > before;
    }

    boolean listensTo(SimNode from) {
        return world.slip().ignoresRemoval() || !view.hasRemoved(from.name);
    }

    void pause(long length) {
        pausedUntil = Math.max(pausedUntil, world.scheduler().now() + length);
    }

    boolean isPaused(long trueNow) {
        return alive && trueNow < pausedUntil;
    }

    @Override
    public long pausedUntil() {
        return pausedUntil;
    }

    void end() {
        if (alive) {
            world.trace(this, "ends");
            alive = false;
            world.tally().byShare.add(leases.counts().byShare());
            world.tally().onCredit.add(leases.counts().onCredit());
        }
    }

    boolean isEdge() {
        return edge;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    void own(@Nullable OwnerSeat owner) {
        seat = owner;
    }

    @Nullable
    OwnerSeat seat() {
        return seat;
    }

    long now() {
        return clock.at(world.scheduler().now());
    }

    /** How long so many nanoseconds of its clock last. */
    long trueNanos(long nanos) {
        return clock.trueNanos(nanos);
    }

    LimitNode limits() {
        return limits;
    }

    View view() {
        return view;
    }

    NodeLeases leases() {
        return leases;
    }

    String name() {
        return name;
    }

    @Override
    public String toString() {
        return name;
    }
}
