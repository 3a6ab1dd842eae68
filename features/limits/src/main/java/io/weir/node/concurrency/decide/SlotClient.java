package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.protocol.cluster.SlotMessage;
import io.weir.protocol.cluster.SlotMessage.Claim;
import io.weir.protocol.cluster.SlotMessage.Claims;
import io.weir.protocol.cluster.SlotMessage.Coordinator;
import io.weir.protocol.cluster.SlotMessage.Find;
import io.weir.protocol.cluster.SlotMessage.Grant;
import io.weir.protocol.cluster.SlotMessage.Grants;
import io.weir.protocol.cluster.SlotMessage.SlotKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Leases the slots of this node's gates from the coordinator. One message with claims is under way at a time. Without gates it
 * sends nothing. Not thread-safe.
 */
final class SlotClient {
    private static final long MIN_INTERVAL = 2 * SlotTimes.MILLISECOND;
    /** For changes of demand that no request waits for. */
    private static final long NEWS_INTERVAL = 50 * SlotTimes.MILLISECOND;

    private static final long FIND_AFTER = 300 * SlotTimes.MILLISECOND;
    private static final long FIND_INTERVAL = 100 * SlotTimes.MILLISECOND;
    /** After looking for a coordinator for this long, a node without a majority uses its fallback share of each limit. */
    private static final long ISOLATED_AFTER = 3000 * SlotTimes.MILLISECOND;

    private static final long SWEEP_INTERVAL = 1000 * SlotTimes.MILLISECOND;
    private static final int MAX_CLAIMS = 500;

    private String self;
    private final SlotInbox inbox;
    private final BiConsumer<String, SlotMessage> network;
    private final Map<SlotKey, Gate> gates = new HashMap<>();
    /** Those with waiting requests or scarce slots. */
    private final Set<Gate> watched = new LinkedHashSet<>();

    private final Set<Gate> adaptive = new LinkedHashSet<>();
    private final Set<Gate> changed = new LinkedHashSet<>();
    private final List<Gate> underWay = new ArrayList<>();

    private List<String> cores = List.of();
    private int members = 1;
    private String coordinator = "";
    /** Whether a reply has named it since the members last changed. It may then be one to which this node has no link. */
    private boolean named;

    private long sequence;
    private long heard;
    private boolean awaitsReply;
    /** Whether the next claims must begin a new lease. */
    private boolean reset = true;
    /** Whether the coordinator lacks some gates since the last reset. */
    private boolean incomplete;

    private boolean leased;
    private boolean urgent;
    private boolean isolated;
    private boolean majority;
    private boolean leaving;
    private long sentNanos;
    private long foundNanos;
    private long sweptNanos;
    /** Counted in steps, so that a pause of this process adds little. */
    private long searchedNanos;

    SlotClient(String self, SlotInbox inbox, BiConsumer<String, SlotMessage> network, long nowNanos) {
        this.self = self;
        this.inbox = inbox;
        this.network = network;
        this.sentNanos = nowNanos - SlotTimes.RENEW;
        this.foundNanos = nowNanos;
        this.sweptNanos = nowNanos;
        inbox.leaseEndNanos = nowNanos;
    }

    void continueAs(String member, long nowNanos) {
        self = member;
        leaving = false;
        searchedNanos = 0;
        forgetSlots(nowNanos);
    }

    void members(List<String> reachableCores, int count) {
        named &= reachableCores.equals(cores);
        cores = reachableCores;
        members = Math.max(1, count);
    }

    void majority(boolean reached, long nowNanos) {
        majority = reached;
        if (reached && isolated) {
            endIsolation(nowNanos);
        }
    }

    void assumeIsolated() {
        isolated = true;
    }

    Gate gate(SlotRequest request, Concurrency limit, long nowNanos) {
        Gate gate = request.table.find(request.key);
        if (gate == null) {
            gate = new Gate(request.table, request.key, limit, nowNanos);
            request.table.add(gate);
            gates.put(gate.key, gate);
        }
        setLimit(gate, limit);
        return gate;
    }

    void setLimit(Gate gate, Concurrency limit) {
        gate.limit = limit;
        if (limit.isAdaptive()) {
            adaptive.add(gate);
        }
    }

    void serve(Gate gate, long nowNanos) {
        if (!gate.equals(gates.get(gate.key))) {
            return;
        }
        if (isolated && !gate.queue.isEmpty()) {
            gate.allow(Math.max(1, gate.max() / members));
        }
        if (gate.serve(nowNanos)) {
            watched.add(gate);
        } else {
            watched.remove(gate);
        }
        boolean pressing = gate.isUrgent(nowNanos);
        urgent |= pressing;
        if (pressing || gate.hasNews(nowNanos)) {
            changed.add(gate);
        }
    }

    /** Call before anything else at a new time: slots of a lease that has ended must not be renewed. */
    void advance(long nowNanos) {
        if (isolated) {
            inbox.leaseEndNanos = nowNanos + SlotTimes.LEASE;
        } else if (leased && nowNanos - inbox.leaseEndNanos >= 0) {
            forgetSlots(nowNanos);
        }
    }

    private void forgetSlots(long nowNanos) {
        leased = false;
        inbox.leaseEndNanos = nowNanos;
        gates.values().forEach(Gate::forget);
        startOver();
    }

    private void startOver() {
        reset = true;
        abandonClaims();
    }

    private void abandonClaims() {
        sequence++;
        awaitsReply = false;
        urgent = true;
        changed.addAll(underWay);
        underWay.clear();
    }

    void onGrants(Grants grants, long nowNanos) {
        boolean isNext = grants.reply() ? awaitsReply : !awaitsReply && grants.number() == heard + 1;
        if (grants.sequence() != sequence || !isNext || endIsolation(nowNanos)) {
            return;
        }
        heard = grants.number();
        if (grants.reply()) {
            awaitsReply = false;
            // Without a lease, no slot is allowed yet, so a part of the gates is enough.
            if (!incomplete || !leased) {
                leased = true;
                inbox.leaseEndNanos = sentNanos + SlotTimes.LEASE;
            }
        }
        for (Grant grant : grants.grants()) {
            Gate gate = gates.get(grant.key());
            if (gate != null) {
                gate.onGrant(grant, nowNanos);
                serve(gate, nowNanos);
            }
        }
        underWay.stream()
                .filter(gate -> gate.isEmpty() && !changed.contains(gate) && !watched.contains(gate))
                .forEach(this::remove);
        underWay.clear();
    }

    void onUnknown(long ofSequence) {
        if (ofSequence == sequence && awaitsReply) {
            startOver();
        }
    }

    /** Returns whether the node follows this reply. */
    boolean onCoordinator(Coordinator found, long nowNanos) {
        if (found.sequence() != sequence || !awaitsReply) {
            return false;
        }
        if (found.from().equals(found.id())) {
            endIsolation(nowNanos);
        }
        reset |= incomplete || !found.id().equals(coordinator);
        coordinator = found.id();
        named = true;
        abandonClaims();
        return true;
    }

    /** Returns whether the node was isolated. */
    private boolean endIsolation(long nowNanos) {
        searchedNanos = 0;
        if (!isolated) {
            return false;
        }
        isolated = false;
        forgetSlots(nowNanos);
        return true;
    }

    void leave() {
        leaving = true;
        urgent = true;
    }

    /** Lets time pass for the waiting requests and the unused keys. */
    void tick(long nowNanos) {
        List.copyOf(watched).forEach(gate -> serve(gate, nowNanos));
        if (nowNanos - sweptNanos < SWEEP_INTERVAL && !leaving) {
            return;
        }
        sweptNanos = nowNanos;
        for (Gate gate : List.copyOf(gates.values())) {
            if (gate.sweep(leaving)) {
                changed.add(gate);
                if (isolated) {
                    remove(gate);
                }
            }
        }
    }

    private void remove(Gate gate) {
        gates.remove(gate.key, gate);
        gate.table.remove(gate);
        watched.remove(gate);
        adaptive.remove(gate);
        changed.remove(gate);
    }

    void send(long nowNanos) {
        if (gates.isEmpty()) {
            if (leased || awaitsReply) {
                forgetSlots(nowNanos);
                changed.clear();
            }
        } else if (awaitsReply) {
            search(nowNanos);
        } else if (nowNanos - sentNanos >= interval()) {
            sendClaims(nowNanos);
        }
    }

    private long interval() {
        return urgent ? MIN_INTERVAL : changed.isEmpty() ? SlotTimes.RENEW : NEWS_INTERVAL;
    }

    private void search(long nowNanos) {
        if (nowNanos - sentNanos < FIND_AFTER + inbox.roundTripNanos || nowNanos - foundNanos < FIND_INTERVAL) {
            return;
        }
        searchedNanos += Math.min(nowNanos - foundNanos, FIND_AFTER);
        foundNanos = nowNanos;
        cores.forEach(core -> network.accept(core, new Find(self, sequence)));
        if (searchedNanos >= ISOLATED_AFTER && !isolated && !majority) {
            isolated = true;
            advance(nowNanos);
        }
    }

    private void sendClaims(long nowNanos) {
        if (!named && !cores.contains(coordinator) && !leased && !cores.isEmpty()) {
            coordinator = cores.getFirst();
            reset = true;
        }
        if (reset) {
            changed.addAll(gates.values());
        }
        adaptive.stream().filter(Gate::hasLatencies).forEach(changed::add);
        List<Claim> claims = new ArrayList<>();
        for (Iterator<Gate> next = changed.iterator(); next.hasNext() && claims.size() < MAX_CLAIMS; next.remove()) {
            Gate gate = next.next();
            underWay.add(gate);
            claims.add(gate.claim(nowNanos));
        }
        urgent = !changed.isEmpty();
        incomplete = (reset || incomplete) && urgent;
        awaitsReply = true;
        sentNanos = nowNanos;
        network.accept(coordinator, new Claims(self, ++sequence, heard, reset, !incomplete, claims));
        reset = false;
    }

    /** The nanoseconds until {@link #send} or {@link #tick} has work, or {@link SlotNode#NEVER}. */
    long nextStep(long nowNanos) {
        if (gates.isEmpty()) {
            return SlotNode.NEVER;
        }
        long due = awaitsReply ? FIND_INTERVAL : Math.max(0, sentNanos + interval() - nowNanos);
        return watched.isEmpty() ? due : Math.min(due, SlotNode.TICK_NANOS);
    }

    boolean isIsolated() {
        return isolated;
    }
}
