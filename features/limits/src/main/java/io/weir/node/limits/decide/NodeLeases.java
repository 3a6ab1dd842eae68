package io.weir.node.limits.decide;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Held;
import io.weir.node.limits.decide.LeaseMessage.Ping;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.LimitCell.Lease;
import io.weir.node.limits.decide.LimitCell.LeaseDemand;
import io.weir.node.limits.decide.MemberMessage.Mode;
import io.weir.node.limits.decide.OwnerTracker.MembershipState;
import io.weir.node.limits.decide.OwnerTracker.OwnerWatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of all limits: its leases and when to request more. {@link OwnerTracker} tracks whether shares are active.
 * Only the control side may call it, except {@link #table}, {@link LimitCellTable#find} and {@link LimitCell#admit}, which any
 * loop may call.
 */
public final class NodeLeases {
    /** At this size, idle keys must be evicted before new ones are added. */
    private static final int MAX_CELLS = 200_000;

    /** The same for the bytes of their keys, whose length clients choose. */
    static final long MAX_KEY_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** A key is evicted after this long without a request. */
    private static final long IDLE_NANOS = 3_000_000_000L;

    /**
     * The minimum size of a prefetched lease; below it the owner decides each request. So rarely used keys, and buckets
     * that are small for the cluster, are decided centrally.
     */
    private static final long MIN_AHEAD = 4;

    /** The longest a denial is cached, since tokens may be returned to the owner. */
    private static final long MAX_DENIAL_NANOS = 1_000_000_000;

    /** A lease is small if it is at most this part of the bucket. */
    private static final long SMALL_LEASE = 8;

    /** A bucket is nearly full if it lacks at most this part. */
    private static final long NEARLY_FULL = 16;

    private final MembershipState membership;
    private final LimitTimes times;
    private final Runnable wakeUp;
    private final OwnerTracker owners;
    private final NodeCredits credits;

    /** A table exists while a filter refers to it, or it is among {@link #filled}. */
    private final Cache<LimitSpec, LimitCellTable> tables =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /** Those with cells. */
    private final Map<LimitSpec, LimitCellTable> filled = new LinkedHashMap<>();

    private final ConcurrentLinkedQueue<LimitCell> calls = new ConcurrentLinkedQueue<>();
    private final Set<LimitCell> asking = new LinkedHashSet<>();
    private final Queue<Installed> installed = new ArrayDeque<>();
    private final NodeCounts counts;
    private List<LeaseMessage> outbox = new ArrayList<>();
    private int cells;
    private long keyBytes;
    /** Whether a request has gone without a reply since the last {@link #watch}. */
    private boolean unanswered;
    /** A node that has never seen another member is not isolated from anything, and has no share. */
    private boolean wasMember;
    /** The live leases by partition, as of {@link #heldNanos}: one ping asks for those of many partitions. */
    private @Nullable Map<Integer, List<Held>> held;

    private long heldNanos;
    private final ConcurrentLinkedQueue<Cost> costs = new ConcurrentLinkedQueue<>();
    private PendingCharges charges;

    /** From the first cost on, ticks are frequent while there are leases, so that a cost need not wake the control side. */
    private volatile boolean hasCosts;

    private record Cost(BucketKey key, long tokens) {}

    private record Installed(LimitCell cell, Lease lease) {}

    /** @param poke called by any thread when {@link #process} has something to do */
    public NodeLeases(String self, LimitTimes times, Runnable poke) {
        this(self, times, new NodeCounts(), poke);
    }

    public NodeLeases(String self, LimitTimes times, NodeCounts counts, Runnable poke) {
        this.counts = counts;
        this.membership = new MembershipState(self, times);
        this.times = times;
        this.owners = new OwnerTracker(membership, times);
        this.credits = new NodeCredits(membership);
        this.wakeUp = poke;
        this.charges = new PendingCharges(self, times);
    }

    /**
     * This node has joined again as another member. Leases, credit and shares belong to the former one, and end. The tables stay, because
     * filters hold them. Use a new {@link LimitNode} from now on.
     */
    public void continueAs(String self, long nowNanos) {
        membership.continueAs(self, nowNanos);
        owners.reset();
        credits.removeAll();
        installed.forEach(one -> one.lease().drain());
        filled.values().forEach(table -> table.sweep(_ -> true, cell -> cell.lease = null));
        filled.clear();
        installed.clear();
        asking.clear();
        calls.clear();
        outbox.clear();
        charges = new PendingCharges(self, times);
        cells = 0;
        keyBytes = 0;
        held = null;
        unanswered = false;
    }

    /** The cells of a limit. Any thread. */
    public LimitCellTable table(LimitSpec limit) {
        return tables.get(limit, unknown -> new LimitCellTable(unknown, this));
    }

    /** Gets or creates a key's cell; null if at capacity. Takes ownership of {@code bytes}. */
    public @Nullable LimitCell cell(LimitCellTable table, byte[] bytes, long nowNanos) {
        LimitCell known = table.find(bytes, 0, bytes.length);
        if (known != null || cells >= MAX_CELLS || keyBytes >= MAX_KEY_BYTES) {
            return known;
        }
        cells++;
        keyBytes += bytes.length;
        filled.put(table.limit(), table);
        return table.add(bytes, nowNanos);
    }

    /** Takes further tokens for a request that was admitted. Any thread; {@code key} must not change. */
    public void charge(LimitCellTable table, byte[] key, long tokens, long nowNanos) {
        LimitCell cell = table.find(key, 0, key.length);
        costs.add(new Cost(cell == null ? BucketKey.of(table.limit(), key) : cell.key, tokens));
        if (!hasCosts || cell == null || !cell.canDefer(tokens, nowNanos)) {
            wakeUp.run();
        }
    }

    private void sendCharges(long nowNanos) {
        for (Cost cost = costs.poll(); cost != null; cost = costs.poll()) {
            hasCosts = true;
            LimitCell cell = cell(table(cost.key().limit()), cost.key().bytes(), nowNanos);
            if (cell == null || !cell.chargeShare(cost.tokens(), nowNanos)) {
                charges.add(cost.key(), cost.tokens(), nowNanos);
            }
        }
        charges.send(outbox, nowNanos);
    }

    /** Adds waiting requests to the cell. */
    public void await(LimitCell cell, long count) {
        cell.demand.waiting += count;
        calls.add(cell);
    }

    /** Removes waiting requests that have been decided. */
    public void decided(LimitCell cell, long count) {
        cell.demand.waiting -= count;
    }

    /** Processes signals from loops, waiting requests and replaced leases. Returns the messages for owners. */
    public List<LeaseMessage> process(long nowNanos) {
        // Charges go first, so that the owner decides the next request with them.
        sendCharges(nowNanos);
        for (LimitCell cell = calls.poll(); cell != null; cell = calls.poll()) {
            process(cell, nowNanos);
        }
        if (outbox.isEmpty()) {
            return List.of();
        }
        List<LeaseMessage> out = outbox;
        outbox = new ArrayList<>();
        return out;
    }

    private void process(LimitCell cell, long nowNanos) {
        LeaseDemand demand = cell.demand;
        Lease lease = cell.lease;
        boolean live = lease != null && lease.isLive(nowNanos);
        long left = lease != null && live ? lease.left() : 0;
        if (lease != null && !live) {
            expire(cell, lease, nowNanos);
        } else if (lease != null) {
            demand.spent(lease.left());
        }
        demand.denied(cell.denied());
        if (demand.asking && !isResendDue(cell, nowNanos)) {
            return;
        }
        long wanted = isWorthAsking(cell, nowNanos) ? wanted(cell, left, nowNanos) : 0;
        if (wanted > 0) {
            ask(cell, wanted, lease != null && live ? lease.id : 0, left, nowNanos);
        } else {
            asking.remove(cell);
            demand.asking = false;
            if (lease != null && live && left == 0) {
                sendReturn(cell, lease, 0);
            }
        }
    }

    private boolean isResendDue(LimitCell cell, long nowNanos) {
        LeaseDemand demand = cell.demand;
        return nowNanos - demand.askedNanos
                >= cell.owner.roundTripNanos + times.askAgainAfter(demand.askedNanos - demand.unansweredNanos);
    }

    private boolean isWorthAsking(LimitCell cell, long nowNanos) {
        return nowNanos - cell.denyUntilNanos >= 0
                && nowNanos - cell.demand.askAfterNanos >= 0
                && !OwnerWatch.isLost(cell.owner.heard, times, nowNanos);
    }

    /** The lease size to request: the waiting count for a cold key, otherwise the expected demand. */
    private long wanted(LimitCell cell, long left, long nowNanos) {
        LeaseDemand demand = cell.demand;
        boolean lately = demand.everAsked && nowNanos - demand.askedNanos < times.lease();
        long expected = demand.expected(horizon(cell), nowNanos);
        if (lately && cell.owner.roundTripNanos > 0) {
            return wantedFromAfar(cell, expected, left);
        }
        long ahead = lately ? ahead(cell.key.limit(), expected) : 0;
        return Math.min(cell.key.limit().burst(), Math.max(demand.waiting, ahead) - left);
    }

    /** For how long a lease should last: until the next one can arrive. */
    private static long horizon(LimitCell cell) {
        return LeaseDemand.HORIZON_NANOS + cell.owner.roundTripNanos;
    }

    /**
     * The lease size for an owner in another region. An equal part of the bucket would not last for a round trip, so a node's part follows
     * its part of the rate. What is left of the current lease will be spent before the reply arrives.
     */
    private long wantedFromAfar(LimitCell cell, long expected, long left) {
        LimitSpec limit = cell.key.limit();
        double partOfRate = Math.min(1, expected * 1e9 / horizon(cell) / limit.ratePerSecond());
        long ahead = Math.min(expected, (long) (partOfRate * (double) limit.burst() / 4));
        return Math.min(
                limit.burst(),
                Math.max(0, cell.demand.waiting - left) + (ahead < MIN_AHEAD || left >= ahead ? 0 : ahead));
    }

    /** All nodes together prefetch at most a quarter of the bucket, because leased capacity does not refill. */
    private static long maxAhead(LimitSpec limit, int members) {
        return limit.burst() / (4L * Math.max(1, members));
    }

    /** Whether the bucket is large enough for busy keys to get leases in advance. */
    static boolean hasLeases(LimitSpec limit, int members) {
        return maxAhead(limit, members) >= MIN_AHEAD;
    }

    private long ahead(LimitSpec limit, long expected) {
        long ahead = Math.min(expected, maxAhead(limit, membership.members.size()));
        return ahead < MIN_AHEAD ? 0 : ahead;
    }

    private void ask(LimitCell cell, long wanted, long leaseId, long left, long nowNanos) {
        LeaseDemand demand = cell.demand;
        if (left == 0 && leaseId != 0) {
            demand.returnedLease = leaseId;
            demand.returnedTokens = 0;
        }
        if (!demand.asking || nowNanos - demand.firstAskedNanos >= times.askAnew() + cell.owner.roundTripNanos) {
            demand.firstAskedNanos = nowNanos;
        }
        if (!demand.asking) {
            demand.unansweredNanos = nowNanos;
        }
        demand.asking = true;
        demand.everAsked = true;
        demand.askedNanos = nowNanos;
        asking.add(cell);
        counts.asks.increment();
        outbox.add(new Ask(
                cell.key, membership.self, wanted, Math.max(1, demand.waiting), leaseId, left, demand.firstAskedNanos));
    }

    private void sendReturn(LimitCell cell, Lease lease, long rest) {
        if (cell.demand.returnedLease != lease.id) {
            cell.demand.returnedLease = lease.id;
            cell.demand.returnedTokens = rest;
            // The owner only regains the lease's room for refill, which a large bucket does not miss for a while.
            LimitSpec limit = cell.key.limit();
            boolean urgent =
                    rest > 0 || lease.tokens * SMALL_LEASE > limit.burst() || limit.fillNanos() < times.lease();
            // One that was nearly full can wait until the lease expires, which saves a rarely used key its second
            // message.
            if (urgent || limit.burst() - lease.rest > limit.burst() / NEARLY_FULL) {
                outbox.add(new Return(cell.key, membership.self, lease.id, rest, urgent));
            }
        }
    }

    /** Handles a grant. Returns the cell if it exists and the grant was new. */
    public @Nullable LimitCell granted(Grant grant, long nowNanos) {
        if (grant.isReceipt()) {
            charges.confirm(grant);
            return null;
        }
        LimitCellTable table = filled.get(grant.key().limit());
        byte[] bytes = grant.key().bytes();
        LimitCell cell = table == null ? null : table.find(bytes, 0, bytes.length);
        boolean outdated = cell != null && grant.incarnation() < cell.owner.incarnation;
        if (cell != null && !outdated && grant.isRecall()) {
            recalled(cell, grant.leaseId());
            return null;
        }
        // A grant for an evicted cell may be a duplicate of one that was spent.
        if (cell != null && !outdated && grant.askSent() - cell.demand.createdNanos >= 0) {
            boolean news = remember(cell, grant, nowNanos);
            if (install(cell, grant, nowNanos) || news) {
                return cell;
            }
        }
        counts.ignored.increment();
        return null;
    }

    /** Handles a recall. A lease whose grant has not arrived yet is returned in full. */
    private void recalled(LimitCell cell, long leaseId) {
        LeaseDemand demand = cell.demand;
        Lease lease = cell.lease;
        long rest;
        if (leaseId > demand.lastLease) {
            demand.lastLease = leaseId;
            rest = Return.ALL;
        } else if (lease != null && lease.id == leaseId) {
            long drained = lease.drain();
            demand.ended(drained);
            rest = drained + (demand.returnedLease == leaseId ? demand.returnedTokens : 0);
        } else if (demand.returnedLease == leaseId) {
            rest = demand.returnedTokens;
        } else {
            return;
        }
        demand.returnedLease = leaseId;
        demand.returnedTokens = rest;
        outbox.add(new Return(cell.key, membership.self, leaseId, rest));
    }

    private boolean remember(LimitCell cell, Grant grant, long nowNanos) {
        LeaseDemand demand = cell.demand;
        if (grant.askSent() - demand.repliedNanos <= 0) {
            return false;
        }
        demand.repliedNanos = grant.askSent();
        if (grant.askSent() == demand.firstAskedNanos) {
            demand.asking = false;
            asking.remove(cell);
        }
        if (grant.pauseNanos() < 0) {
            demand.askAfterNanos = nowNanos - grant.pauseNanos();
        } else if (grant.pauseNanos() > 0 && grant.askSent() - demand.expiredNanos >= 0) {
            counts.refusals.increment();
            cell.tokenAtNanos = nowNanos + grant.pauseNanos();
            cell.denyUntilNanos = nowNanos + Math.min(grant.pauseNanos(), MAX_DENIAL_NANOS);
        }
        return true;
    }

    /** Increasing ids reveal duplicated and reordered grants. */
    private boolean install(LimitCell cell, Grant grant, long nowNanos) {
        if (grant.tokens() == 0 || grant.leaseId() <= cell.demand.lastLease) {
            return false;
        }
        Lease fresh = new Lease(
                grant.leaseId(),
                grant.tokens(),
                grant.askSent(),
                grant.lifeNanos(),
                grant.rest(),
                cell.owner.roundTripNanos);
        Lease old = cell.lease;
        cell.lease = fresh;
        if (old != null) {
            end(cell, old, nowNanos);
        }
        cell.demand.installed(fresh);
        installed.add(new Installed(cell, fresh));
        held = null;
        counts.grants.increment();
        counts.tokens.add(fresh.tokens);
        if (!fresh.isLive(nowNanos)) {
            expire(cell, fresh, nowNanos);
        }
        return true;
    }

    /** Ends the lease and returns its remainder. */
    private long end(LimitCell cell, Lease lease, long nowNanos) {
        long rest = lease.drain();
        if (lease.id == cell.demand.lastLease) {
            cell.demand.ended(rest);
        }
        if (rest > 0 || lease.isLive(nowNanos)) {
            sendReturn(cell, lease, rest);
        }
        return rest;
    }

    /** Ends a lease whose time is over. The returned tokens override the denials of earlier requests. */
    private void expire(LimitCell cell, Lease lease, long nowNanos) {
        if (end(cell, lease, nowNanos) > 0) {
            cell.denyUntilNanos = nowNanos;
            cell.demand.expiredNanos = nowNanos;
        }
    }

    /** Resends requests and returns expiring leases. Call every few dozen milliseconds, then call {@link #process}. */
    public void tick(long nowNanos) {
        while (!installed.isEmpty() && !keeps(installed.peek(), nowNanos)) {
            installed.remove();
        }
        for (LimitCell cell : asking) {
            if (isResendDue(cell, nowNanos)) {
                unanswered = true;
                calls.add(cell);
            }
        }
    }

    /** Repeats the open requests to these partitions, whose owners have just become known. */
    void askAgain(BitSet partitions) {
        for (LimitCell cell : asking) {
            if (partitions.get(cell.key.partition())) {
                cell.demand.asking = false;
                calls.add(cell);
            }
        }
    }

    /** The nanoseconds until {@link #tick} has something to do, or {@link LimitNode#NEVER}. */
    long nextTick(long nowNanos) {
        Installed oldest = installed.peek();
        if (!asking.isEmpty() || !costs.isEmpty() || charges.isPending() || oldest != null && hasCosts) {
            return 0;
        }
        // A later lease may have a shorter life.
        return oldest == null ? LimitNode.NEVER : Math.min(times.ping(), returnAt(oldest.lease()) - nowNanos);
    }

    /** The lease of a far owner has lost a round trip of its life, and is used for longer. A late return still counts. */
    private long returnAt(Lease lease) {
        return lease.expiresNanos - Math.max(0, times.lease() / 5 - lease.roundTripNanos / 2);
    }

    boolean hasCells() {
        return cells > 0;
    }

    /**
     * Begins to seek a majority when an owner does not reply or ping, and ends that once all is well and a majority has
     * confirmed this node. Returns whether this node has any share.
     *
     * @param needed whether to seek a majority in any case
     */
    boolean watch(boolean needed, long nowNanos) {
        boolean failing = needed || unanswered || owners.silentFor(3 * times.ping(), nowNanos) > 0;
        unanswered = false;
        if (failing && !membership.inDoubt && wasMember) {
            membership.doubtNanos = nowNanos;
            membership.inDoubt = true;
        } else if (!failing && membership.confirmed && nowNanos - membership.confirmedNanos < times.confirmed()) {
            membership.inDoubt = false;
        }
        return owners.silentFor(Long.MIN_VALUE, nowNanos) > 0;
    }

    boolean isInDoubt() {
        return membership.inDoubt;
    }

    /** Returns the remainder when a fifth of the lifetime is left, so that it arrives before expiry. */
    private boolean keeps(Installed one, long nowNanos) {
        if (one.lease().left() == 0 && one.cell().demand.returnedLease == one.lease().id) {
            return false;
        }
        if (nowNanos - returnAt(one.lease()) < 0) {
            return one.cell().lease == one.lease();
        }
        if (one.cell().lease == one.lease()) {
            expire(one.cell(), one.lease(), nowNanos);
        }
        return false;
    }

    /** Evicts idle cells. Call about once a second. */
    public void forgetIdle(long nowNanos) {
        for (LimitCellTable table : filled.values()) {
            table.sweep(cell -> isIdle(cell, nowNanos), cell -> {
                cells--;
                keyBytes -= cell.key.bytes().length;
            });
        }
        filled.values().removeIf(LimitCellTable::isEmpty);
    }

    /** Cells are not evicted while the owner is missing, because they track share usage. */
    private boolean isIdle(LimitCell cell, long nowNanos) {
        LeaseDemand demand = cell.demand;
        Lease lease = cell.lease;
        return demand.waiting == 0
                && !demand.asking
                && nowNanos - demand.askedNanos > IDLE_NANOS
                && nowNanos - cell.denyUntilNanos >= 0
                && (lease == null || !lease.isLive(nowNanos))
                && !membership.isIsolated(nowNanos)
                && !OwnerWatch.isLost(cell.owner.heard, times, nowNanos);
    }

    /** Drops the share before it creates the pong. Empty if the owner is outdated. See {@link OwnerTracker#onPing}. */
    Optional<Pong> ping(Ping ping, boolean rest, Mode mode, long nowNanos) {
        if (!owners.onPing(ping, rest, nowNanos)) {
            return Optional.empty();
        }
        boolean report = ping.report() && !ping.fenced();
        List<Held> live = report ? held(nowNanos).getOrDefault(ping.partition(), List.of()) : List.of();
        return Optional.of(owners.pong(ping, live, nowNanos));
    }

    private Map<Integer, List<Held>> held(long nowNanos) {
        if (held != null && heldNanos == nowNanos) {
            return held;
        }
        Map<Integer, List<Held>> found = new HashMap<>();
        for (Installed one : installed) {
            Lease lease = one.lease();
            if (lease.isLive(nowNanos) && lease.left() > 0) {
                found.computeIfAbsent(one.cell().key.partition(), _ -> new ArrayList<>())
                        .add(new Held(one.cell().key, lease.id, lease.left(), lease.expiresNanos - nowNanos));
            }
        }
        held = found;
        heldNanos = nowNanos;
        return found;
    }

    /** Sets the members that this node sees, including joining ones. */
    public void members(Collection<String> members) {
        wasMember |= members.size() > 1;
        owners.members(Set.copyOf(members));
    }

    /** Drops all shares, and accepts owners and leases with any number. */
    void forgetOwners(long nowNanos) {
        owners.forget(nowNanos);
        for (LimitCellTable table : filled.values()) {
            table.forEach(cell -> {
                Lease lease = cell.lease;
                if (lease == null || !lease.isLive(nowNanos)) { // or a repeated grant would be used twice
                    cell.demand.lastLease = 0;
                    cell.demand.returnedLease = 0;
                }
            });
        }
    }

    /** Records that a majority confirmed membership in reply to a ping sent at {@code sentNanos}. */
    public void confirmed(long sentNanos) {
        if (!membership.confirmed || sentNanos - membership.confirmedNanos > 0) {
            membership.confirmedNanos = sentNanos;
            membership.confirmed = true;
        }
    }

    /** Marks this node as leaving. It never uses a share again and reports that in each pong. */
    public void retire() {
        membership.retired = true;
    }

    public boolean isRetired() {
        return membership.retired;
    }

    /** The number of partitions whose owner is missing, and in which this node uses its shares. Any thread. */
    public int lost(long nowNanos) {
        return owners.silentFor(times.wake(), nowNanos);
    }

    public NodeCounts counts() {
        return counts;
    }

    OwnerWatch owner(int partition) {
        return owners.of(partition);
    }

    NodeCredits credits() {
        return credits;
    }

    MembershipState membership() {
        return membership;
    }

    LimitTimes times() {
        return times;
    }

    void call(LimitCell cell) {
        calls.add(cell);
        wakeUp.run();
    }

    /** @param counted within the limit, see {@link MembershipState#isShareCounted} */
    void shareUsed(boolean counted) {
        counts.byShare.increment();
        if (!counted) {
            counts.isolated.increment();
        }
    }

    void denied() {
        counts.denied.increment();
    }
}
