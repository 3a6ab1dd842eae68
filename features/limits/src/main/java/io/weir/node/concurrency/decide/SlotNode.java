package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.node.state.decide.Patience;
import io.weir.protocol.cluster.SlotMessage;
import io.weir.protocol.cluster.SlotMessage.Candidacy;
import io.weir.protocol.cluster.SlotMessage.Claims;
import io.weir.protocol.cluster.SlotMessage.Coordinator;
import io.weir.protocol.cluster.SlotMessage.Find;
import io.weir.protocol.cluster.SlotMessage.Grants;
import io.weir.protocol.cluster.SlotMessage.Handover;
import io.weir.protocol.cluster.SlotMessage.Promise;
import io.weir.protocol.cluster.SlotMessage.Relayed;
import io.weir.protocol.cluster.SlotMessage.Unknown;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * One member's part in concurrency limits: its queues and slots, and on a core node the election and the coordinator. Call
 * {@link #step} after each other method, when the inbox wakes, and after the time that it has returned. Not thread-safe.
 */
public final class SlotNode {
    public static final long NEVER = Long.MAX_VALUE;

    /** The interval of steps while requests wait. */
    static final long TICK_NANOS = 20 * SlotTimes.MILLISECOND;

    private static final long LEDGER_NANOS = 100 * SlotTimes.MILLISECOND;
    /** A flood of requests must not delay the renewal of leases. */
    private static final int MAX_REQUESTS_IN_STEP = 2000;

    /**
     * @param queue how many requests may wait on all nodes together
     * @param ratePerSecond at which they go on, on all nodes together; 0 for all at once
     */
    public record Hold(long endNanos, int queue, double ratePerSecond) {}

    private String self;
    private final SlotInbox inbox;
    private final BiConsumer<String, SlotMessage> network;
    private final Queue<SlotMessage> local = new ArrayDeque<>();
    private final SlotWays ways;
    private final SlotClient client;
    private final Patience patience = new Patience(SlotTimes.MAX_PATIENCE);
    private SlotLedger ledger;
    private CoordinatorTerm term;
    /** The last claims of each node, while this one is a candidate. */
    private final Map<String, Claims> deferred = new LinkedHashMap<>();

    private final Map<GateTable, HeldRequests> holds = new HashMap<>();
    private final Map<String, Long> kept = new HashMap<>();
    private int members = 1;
    private int holdShares = 1;
    private long tickedNanos;

    /** @param network gets the messages for other members, and may lose them */
    public SlotNode(String self, SlotInbox inbox, BiConsumer<String, SlotMessage> network, long nowNanos) {
        this.self = self;
        this.inbox = inbox;
        this.network = network;
        this.ways = new SlotWays(network);
        this.client = new SlotClient(self, inbox, this::send, nowNanos);
        this.ledger = new SlotLedger(self, this::send, patience);
        this.term = new CoordinatorTerm(self, this::send, ledger::clear, patience, nowNanos);
        this.tickedNanos = nowNanos;
    }

    public boolean is(String member) {
        return self.equals(member);
    }

    /**
     * This node has joined again as another member. It has no lease and no term, and claims the slots of its running requests. If it
     * is isolated, it stays so until it has a majority or a coordinator.
     */
    public void continueAs(String member, long nowNanos) {
        self = member;
        local.clear();
        deferred.clear();
        ledger = new SlotLedger(member, this::send, patience);
        term = new CoordinatorTerm(member, this::send, ledger::clear, patience, nowNanos);
        client.continueAs(member, nowNanos);
    }

    private void send(String member, SlotMessage message) {
        if (member.equals(self)) {
            local.add(message);
        } else {
            ways.send(member, message);
        }
    }

    /**
     * @param cores all that count for the majority, in the same order on each node
     * @param count the nodes that take traffic
     */
    public void members(List<String> cores, List<String> reachableCores, int count) {
        members = Math.max(1, count);
        holdShares = members;
        term.members(cores);
        client.members(reachableCores, count);
    }

    /** A node that reaches a majority of the voters waits for a slow coordinator, since its fallback share would exceed the limit. */
    public void majority(boolean reached, long nowNanos) {
        client.majority(reached, nowNanos);
    }

    /** This node is known to have no majority, and uses its fallback shares without looking for a coordinator first. */
    public void assumeIsolated(long nowNanos) {
        term.withdraw(nowNanos); // its own grants would end the isolation
        client.assumeIsolated();
    }

    /** @param nanos the longest to any other member */
    public void roundTrip(long nanos) {
        inbox.roundTripNanos = nanos;
        term.setRoundTrip(nanos);
    }

    /** The queue and the rate of a hold are divided among so many nodes, also those of other regions. Call after {@link #members}. */
    public void shareHoldsAmong(int count) {
        holdShares = Math.max(1, count);
    }

    /** This node stops. It gives up its unused slots, and hands over if it is the coordinator. */
    public void leave(String successor, long nowNanos) {
        if (mayGrant(nowNanos)) {
            send(successor, new Handover(self, ledger.holders()));
        }
        term.resign(successor, nowNanos);
        client.leave();
    }

    /** Begins, changes or ends the hold of an upstream. */
    public void hold(GateTable table, Hold hold, long nowNanos) {
        holds.computeIfAbsent(table, _ -> new HeldRequests(table, hold, nowNanos))
                .change(hold);
    }

    /** Until then, the slots of this member count although it is silent. It has requests in flight, and returns as another member. */
    public void keepSlotsOf(String member, long untilNanos) {
        kept.put(member, untilNanos);
    }

    public void receive(SlotMessage message, long nowNanos) {
        receive(message, SlotWays.DIRECT, nowNanos);
    }

    private void receive(SlotMessage message, String via, long nowNanos) {
        advance(nowNanos);
        switch (message) {
            case Relayed relayed when relayed.to().equals(self) -> receive(relayed.message(), relayed.via(), nowNanos);
            case Relayed relayed -> {
                if (relayed.via().equals(self)) {
                    network.accept(relayed.to(), relayed);
                }
            }
            case Claims claims -> {
                ways.onClaims(claims.from(), via);
                onClaims(claims, nowNanos);
            }
            case Grants grants -> client.onGrants(grants, nowNanos);
            case Unknown unknown -> client.onUnknown(unknown.sequence());
            case Coordinator found -> {
                if (client.onCoordinator(found, nowNanos)) {
                    ways.onCoordinator(found.id(), via, nowNanos);
                }
            }
            case Find find -> onFind(find, via, nowNanos);
            case Candidacy candidacy -> term.onCandidacy(candidacy, nowNanos);
            case Handover handover -> term.onHandover(handover, nowNanos);
            case Promise promise -> term.onPromise(promise, nowNanos);
        }
    }

    private void onFind(Find find, String via, long nowNanos) {
        term.needed(nowNanos);
        String rival = term.rival(nowNanos);
        boolean isOwn = find.from().equals(self);
        if (term.isElected(nowNanos) && isOwn) {
            local.add(new Coordinator(self, find.sequence(), self));
        } else if (term.isElected(nowNanos)) {
            ways.send(find.from(), new Coordinator(self, find.sequence(), self), via);
        } else if (!isOwn && via.equals(SlotWays.DIRECT) && !rival.isEmpty() && !rival.equals(find.from())) {
            network.accept(rival, new Relayed(self, rival, find));
        }
    }

    private void advance(long nowNanos) {
        client.advance(nowNanos);
        ledger.advance(mayGrant(nowNanos), nowNanos);
    }

    private boolean mayGrant(long nowNanos) {
        return term.mayGrant(ledger::hasAllKeysOf, () -> ledger.claimants(nowNanos) >= members, nowNanos);
    }

    private void onClaims(Claims claims, long nowNanos) {
        String rival = term.rival(nowNanos);
        if (term.isElected(nowNanos)) {
            term.needed(nowNanos);
            ledger.onClaims(claims, nowNanos);
        } else if (rival.isEmpty()) {
            term.needed(nowNanos);
            deferred.put(claims.from(), claims);
        } else {
            send(claims.from(), new Coordinator(self, claims.sequence(), rival));
        }
    }

    /** Decides the waiting requests and sends what is due. Returns the nanoseconds until the next step, or {@link #NEVER}. */
    public long step(long nowNanos) {
        advance(nowNanos);
        readInbox(nowNanos);
        if (nowNanos - tickedNanos >= TICK_NANOS / 2) {
            tickedNanos = nowNanos;
            client.tick(nowNanos);
            kept.values().removeIf(until -> nowNanos - until >= 0);
            ledger.tick(kept.keySet(), nowNanos);
            ways.tick(!ledger.isEmpty() || !deferred.isEmpty(), nowNanos);
        }
        long next = serveHolds(nowNanos);
        exchangeMessages(nowNanos);
        next = Math.min(next, Math.min(client.nextStep(nowNanos), term.nextStep(nowNanos)));
        return inbox.requests.isEmpty() ? Math.min(next, ledger.isEmpty() ? NEVER : LEDGER_NANOS) : 0;
    }

    private void exchangeMessages(long nowNanos) {
        do {
            while (!local.isEmpty()) {
                receive(local.remove(), nowNanos);
            }
            if (!deferred.isEmpty()
                    && (term.isElected(nowNanos) || !term.rival(nowNanos).isEmpty())) {
                List<Claims> waiting = List.copyOf(deferred.values());
                deferred.clear();
                advance(nowNanos);
                waiting.forEach(claims -> onClaims(claims, nowNanos));
            }
            term.send(nowNanos);
            if (term.isElected(nowNanos)) {
                ledger.send(nowNanos);
            }
            client.send(nowNanos);
        } while (!local.isEmpty());
    }

    private void readInbox(long nowNanos) {
        for (int i = 0; i < MAX_REQUESTS_IN_STEP && !inbox.requests.isEmpty(); i++) {
            SlotRequest request = inbox.requests.remove();
            HeldRequests held = holds.get(request.table);
            if (request.hasEnded()) {
                drop(request, nowNanos);
            } else if (held == null || !held.add(request, holdShares, nowNanos)) {
                enqueue(request, nowNanos);
            }
        }
        while (!inbox.changes.isEmpty()) {
            change(inbox.changes.remove(), nowNanos);
        }
        for (int left = inbox.gates.size(); left > 0; left--) {
            client.serve(inbox.gates.remove(), nowNanos);
        }
    }

    private void change(SlotInbox.LimitChange change, long nowNanos) {
        Gate gate = change.table().find(0); // the only key of an upstream
        Concurrency limit = change.limit();
        if (gate == null || gate.limit.equals(limit)) {
            return;
        }
        if (limit != null) {
            client.setLimit(gate, limit);
        }
        while (limit == null && !gate.queue.isEmpty()) {
            gate.queue.removeNext().admit(null);
        }
        client.serve(gate, nowNanos);
    }

    private void drop(SlotRequest request, long nowNanos) {
        Gate gate = request.gate;
        HeldRequests held = holds.get(request.table);
        if (gate != null) {
            gate.queue.remove(request);
            client.serve(gate, nowNanos);
        } else if (held != null) {
            held.remove(request);
        }
    }

    private void enqueue(SlotRequest request, long nowNanos) {
        Concurrency limit = request.limit;
        if (limit == null) {
            request.admit(null);
            return;
        }
        Gate gate = client.gate(request, limit, nowNanos);
        gate.enqueue(request, nowNanos);
        client.serve(gate, nowNanos);
    }

    private long serveHolds(long nowNanos) {
        long next = NEVER;
        for (HeldRequests held : List.copyOf(holds.values())) {
            long due = held.serve(holdShares, SlotNode::hasRoom, request -> enqueue(request, nowNanos), nowNanos);
            if (due == NEVER) {
                holds.remove(held.table);
            }
            next = Math.min(next, due);
        }
        return next;
    }

    /** Held requests take only a part of the queue, so that neither they nor new ones are rejected for it. */
    private static boolean hasRoom(SlotRequest request) {
        Gate gate = request.table.find(request.key);
        return gate == null
                || gate.queue.size() < Math.min(gate.max(), (gate.room() + 1) / 2)
                || gate.used() < gate.allowed();
    }

    /** Whether this node has found no coordinator for seconds, and uses its fallback shares. */
    public boolean isIsolated() {
        return client.isIsolated();
    }
}
