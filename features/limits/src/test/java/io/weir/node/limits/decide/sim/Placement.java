package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.OwnerState;
import io.weir.node.limits.decide.sim.View.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Where the partition's owner lives, as sharding decides: one place at a time on the majority's side, a new one no sooner
 * than a second after the old one's node was removed. Incarnations come from a counter that a majority holds.
 */
final class Placement {
    private static final long MARGIN = Setting.SECOND;

    private final World world;
    private final SplittableRandom random;
    private final int partition;
    private @Nullable OwnerSeat seat;
    private Optional<HandoverState> left = Optional.empty();
    private long incarnations;
    /** Sharding starts an owner only when a message for it arrives. */
    private boolean wanted;

    private @Nullable SimNode chosen;
    private final List<Held> held = new ArrayList<>();

    private record Held(LeaseMessage message, SimNode from) {}

    Placement(World world, SplittableRandom random, int partition) {
        this.world = world;
        this.random = random;
        this.partition = partition;
    }

    int partition() {
        return partition;
    }

    void begin(SimNode node) {
        start(node);
    }

    @Nullable
    SimNode ownerOr(@Nullable SimNode other) {
        return seat == null ? other : seat.node();
    }

    /** Its owner, if it had it, is gone with it. */
    void removed(SimNode node) {
        if (seat != null && seat.node() == node || chosen == node) {
            seat = null;
            chosen = null;
            placeAfter(MARGIN + random.nextLong(2 * Setting.SECOND));
        }
    }

    void leaving(SimNode node) {
        if (seat != null && seat.node() == node) {
            handOver();
        }
    }

    /** The owner stops and writes what it leaves; sometimes that cannot be written. */
    void handOver() {
        OwnerSeat old = seat;
        if (old == null || !world.cluster().able().contains(old.node()) && !isLeaving(old.node())) {
            return;
        }
        world.trace(old.node(), "hands over");
        Optional<HandoverState> carry = old.stop();
        if (world.isPrompt() || random.nextInt(8) != 0) {
            left = carry.or(() -> left);
        }
        seat = null;
        boolean slow = !world.isPrompt() && random.nextInt(3) == 0;
        placeAfter(random.nextLong(10 * Setting.MS, slow ? 2 * Setting.SECOND : 300 * Setting.MS));
    }

    private static boolean isLeaving(SimNode node) {
        return node.isAlive() && node.view().of(node.name()) == Status.LEAVING;
    }

    /** The owner is gone without a word, but not its node. */
    void lose() {
        OwnerSeat old = seat;
        if (old != null && world.cluster().able().contains(old.node())) {
            world.trace(old.node(), "loses the owner");
            old.stop();
            seat = null;
            placeAfter(random.nextLong(10 * Setting.MS, Setting.SECOND));
        }
    }

    /** While there is no owner, sharding keeps what nodes say, and delivers it all to the next one. */
    void hold(LeaseMessage message, SimNode from) {
        if (seat == null) {
            held.add(new Held(message, from));
        }
        want();
    }

    void want() {
        wanted |= seat == null;
    }

    private void placeAfter(long delay) {
        world.scheduler().after(delay, this::place);
    }

    private void place() {
        List<SimNode> able = world.cluster().ableCores();
        if (seat != null || chosen != null) {
            return;
        }
        if (able.isEmpty() || !wanted) {
            placeAfter(50 * Setting.MS);
            return;
        }
        SimNode there = able.get(random.nextInt(able.size()));
        chosen = there;
        world.scheduler().after(random.nextLong(2 * Setting.MS, 200 * Setting.MS), there, () -> {
            if (chosen == there) {
                chosen = null;
                startWhenAble(there);
            }
        });
    }

    /** The counter and what was left are written and read by majority. */
    private void startWhenAble(SimNode node) {
        if (seat == null && world.cluster().able().contains(node)) {
            start(node);
        } else {
            placeAfter(200 * Setting.MS);
        }
    }

    private void start(SimNode node) {
        long incarnation = ++incarnations;
        wanted = false;
        node.start();
        OwnerState state = state(node, incarnation);
        world.trace(node, "owns, incarnation " + incarnation + (state.isRecovering() ? "" : ", at once"));
        world.tally().owners.increment();
        seat = new OwnerSeat(world, node, state);
        seat.start();
        List<Held> late = List.copyOf(held);
        held.clear();
        late.forEach(one -> node.hearRouted(one.message(), one.from()));
    }

    private OwnerState state(SimNode node, long incarnation) {
        long now = node.now();
        Optional<HandoverState> carry = left.filter(one -> one.incarnation() == incarnation - 1)
                .map(world.slip()::handedOver)
                .or(() -> world.slip().afterCrash(partition, incarnation - 1));
        return node.limits().successor(partition, incarnation, carry, now, now);
    }
}
