package io.weir.node.limits.decide;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Places the buckets with {@code scope: region}, without sharding, which needs other regions. A second {@link LimitNode} runs among the
 * region's members, and the first of them, the head, owns all its partitions. The head is its own majority: it pings all members while
 * it has requests, and so reserves the shares of those that it is separated from.
 *
 * <p>A new head waits until each reachable member has yielded. So the last owner has stopped and sent its buckets, and the head has a
 * higher incarnation. Use it like the node that it wraps. Not thread-safe.
 */
public final class RegionOwner {
    private static final long REPEAT_NANOS = 100_000_000;

    /** An owner that vanishes may still run. After a cut, the edge nodes of a region return to the cluster one by one. */
    private static final long REMOVAL_MARGIN_NANOS = 2_000_000_000L;

    /** Time for the edge nodes to find a core node that has started alone. */
    private static final long REUNION_NANOS = 5_000_000_000L;

    /**
     * The members of the region.
     *
     * @param ranked the serving ones, in the same order on each
     * @param all all that may have a share
     * @param joined those of them that are no longer joining
     * @param ended those whose process is gone
     */
    public record View(
            List<String> ranked, Set<String> all, Set<String> joined, Set<String> unreachable, Set<String> ended) {}

    /** The buckets of an owner that had stopped by that time. */
    public record Stopped(HandoverState state, long stoppedNanos) {}

    private final String self;
    private final LimitNode node;
    private final int[] partitions;
    private final BiConsumer<String, MemberMessage> network;
    private final Set<String> yielded = new HashSet<>();
    private final Set<String> resigned = new HashSet<>();
    private final Map<Integer, Stopped> inherited = new HashMap<>();
    private View view = new View(List.of(), Set.of(), Set.of(), Set.of(), Set.of());
    private String head = "";
    private boolean wanted;

    /** 0 while this node owns nothing. */
    private long incarnation;

    private long ownedNanos;

    /** The highest known incarnation, its member if that is known, and the highest of any other member. */
    private long highest;

    private String highestOwner = "";
    private long runnerUp;
    private long dueNanos;

    public RegionOwner(
            String self, LimitNode node, int[] partitions, BiConsumer<String, MemberMessage> network, long nowNanos) {
        this.self = self;
        this.node = node;
        this.partitions = partitions;
        this.network = network;
        this.dueNanos = nowNanos;
    }

    /** Where requests go while their owner is not known; empty if there is no such member. */
    public String head() {
        return head;
    }

    /** The configuration has a regional limit. Until then, the region needs no owner. */
    public void want() {
        wanted = true;
    }

    public boolean isWanted() {
        return wanted;
    }

    /**
     * Whether this member, which has been removed, goes on in place of the next one. The edge nodes that shared the region with it may own
     * the buckets by now. Until they are members there too, the next owner could not begin, and requests would wait for it.
     *
     * @param cores of the former cluster; they return as new members too
     * @param serving the members that the next one sees
     * @param upNanos for how long that has been up
     */
    public boolean awaitsNeighbours(Set<String> cores, Set<String> serving, long upNanos) {
        return upNanos < REUNION_NANOS
                && view.ranked().stream()
                        .filter(member -> !view.unreachable().contains(member) && !resigned.contains(member))
                        .anyMatch(
                                member -> !member.equals(self) && !cores.contains(member) && !serving.contains(member));
    }

    public void members(View current, long nowNanos) {
        if (view.ranked().contains(highestOwner)
                && !current.ranked().contains(highestOwner)
                && !current.ended().contains(highestOwner)
                && !resigned.contains(highestOwner)) {
            dueNanos = nowNanos + REMOVAL_MARGIN_NANOS;
        }
        view = current;
        yielded.retainAll(current.ranked());
        yielded.removeAll(current.unreachable());
        resigned.removeIf(member -> !member.equals(self) && !current.all().contains(member));
        update(nowNanos);
    }

    private void update(long nowNanos) {
        List<String> serving = view.ranked().stream()
                .filter(member -> !resigned.contains(member))
                .toList();
        String first = serving.isEmpty() ? "" : serving.getFirst();
        if (!first.equals(head)) {
            head = first;
            yielded.clear();
        }
        Set<String> followers = new HashSet<>(view.all());
        followers.remove(incarnation > 0 ? self : head);
        Set<String> ended = new HashSet<>(view.ended());
        ended.addAll(resigned);
        node.members(
                new LimitMembers(
                        view.all(),
                        view.joined(),
                        Set.copyOf(serving),
                        followers,
                        Set.of(),
                        ended,
                        resigned.contains(self),
                        true),
                nowNanos);
    }

    public void receive(String member, MemberMessage message, long nowNanos) {
        switch (message) {
            case TakeoverMessage.Takeover _ -> {
                // A recovering owner has nothing to hand over yet.
                if (member.equals(head) && !node.isRecovering()) {
                    yieldTo(member, nowNanos);
                }
            }
            case TakeoverMessage.Handover handover -> inherit(new Stopped(handover.state(), nowNanos));
            case TakeoverMessage.Yielded reply -> {
                if (reply.resigned() && resigned.add(member)) {
                    update(nowNanos);
                }
                yielded.add(member);
                seen("", reply.incarnation());
            }
            case LeaseMessage _, CopyMessage _, MemberMessage.Pings _, MemberMessage.Pongs _ -> {
                node.receive(member, message, nowNanos);
                observe(member, message, nowNanos);
            }
        }
    }

    private void observe(String member, MemberMessage message, long nowNanos) {
        switch (message) {
            case LeaseMessage.Ask _ -> wanted = true;
            case MemberMessage.Pings pings -> {
                MemberMessage.Claim claim = pings.claim();
                if (claim != null && !claim.partitions().isEmpty()) {
                    seen(member, claim.partitions().getFirst().incarnation());
                    if (!member.equals(self)) {
                        yielded.remove(member);
                    }
                }
            }
            case MemberMessage.Pongs pongs
            when !pongs.refused().isEmpty() && incarnation > 0 && pongs.pingSent() - ownedNanos > 0 -> {
                release(nowNanos);
                yielded.clear();
            }
            case LeaseMessage.Return _,
                    LeaseMessage.Grant _,
                    LeaseMessage.Ping _,
                    LeaseMessage.Pong _,
                    TakeoverMessage _,
                    CopyMessage _,
                    MemberMessage.Pongs _ -> {}
        }
    }

    private void seen(String owner, long number) {
        wanted |= number > 0;
        if (number > highest) {
            runnerUp = owner.equals(highestOwner) ? runnerUp : highest;
            highest = number;
            highestOwner = owner;
            inherited.values().removeIf(stopped -> stopped.state().incarnation() < number);
        } else if (!owner.equals(highestOwner)) {
            runnerUp = Math.max(runnerUp, number);
        }
    }

    private long highestExcept(String member) {
        return member.equals(highestOwner) ? runnerUp : highest;
    }

    /** Keeps buckets for the next owner, unless a later one is known. */
    public void inherit(Stopped stopped) {
        seen("", stopped.state().incarnation());
        if (stopped.state().incarnation() == highest) {
            inherited.putIfAbsent(stopped.state().partition(), stopped);
        }
    }

    /** The buckets are sent once. If they are lost, the next owner recovers as after a crash. */
    private void yieldTo(String member, long nowNanos) {
        release(nowNanos);
        if (member.equals(head)) {
            inherited.values().stream()
                    .map(Stopped::state)
                    .filter(HandoverState::fitsInMessage)
                    .forEach(state -> network.accept(member, new TakeoverMessage.Handover(state)));
            inherited.clear();
        }
        network.accept(member, new TakeoverMessage.Yielded(highestExcept(member), resigned.contains(self)));
    }

    /** This member ends. Returns its buckets, for the member as which the node may join again. */
    public List<Stopped> resign(long nowNanos) {
        if (!resigned.add(self) || !wanted) {
            return List.of();
        }
        release(nowNanos);
        update(nowNanos);
        List<Stopped> left = List.copyOf(inherited.values());
        view.ranked().stream().filter(member -> !member.equals(self)).forEach(member -> yieldTo(member, nowNanos));
        return left;
    }

    private void release(long nowNanos) {
        if (incarnation > 0) {
            for (int partition : partitions) {
                node.release(partition, incarnation, nowNanos)
                        .ifPresent(state -> inherit(new Stopped(state, nowNanos)));
            }
            incarnation = 0;
            update(nowNanos);
        }
    }

    /** Whether {@link #proceed} has work, now or soon. */
    public boolean isTakingOver() {
        return wanted && head.equals(self) && (!isNewestOwner() || !allHaveYielded());
    }

    private boolean isNewestOwner() {
        return incarnation > highestExcept(self);
    }

    private boolean allHaveYielded() {
        for (String member : view.ranked()) {
            if (isAwaited(member)) {
                return false;
            }
        }
        return true;
    }

    /** The head awaits itself too, so that it starts no sooner than it may request the replies of others. */
    private boolean isAwaited(String member) {
        return !yielded.contains(member)
                && !resigned.contains(member)
                && (member.equals(self) || !view.unreachable().contains(member));
    }

    /** Call before {@link LimitNode#send}. Members that appear later must yield too, because they may have followed another head. */
    public void proceed(long nowNanos) {
        if (!isTakingOver()) {
            return;
        }
        if (nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + REPEAT_NANOS;
            yielded.add(self);
            view.ranked().stream()
                    .filter(this::isAwaited)
                    .forEach(member -> network.accept(member, new TakeoverMessage.Takeover()));
        }
        if (allHaveYielded() && !isNewestOwner() && !node.isRecovering()) {
            release(nowNanos);
            own(nowNanos);
        }
    }

    private void own(long nowNanos) {
        incarnation = highest + 1;
        ownedNanos = nowNanos;
        for (int partition : partitions) {
            Optional<Stopped> last = Optional.ofNullable(inherited.get(partition));
            node.own(
                    node.successor(
                            partition,
                            incarnation,
                            last.map(Stopped::state),
                            last.map(Stopped::stoppedNanos).orElse(nowNanos),
                            nowNanos),
                    nowNanos);
        }
        seen(self, incarnation);
    }
}
