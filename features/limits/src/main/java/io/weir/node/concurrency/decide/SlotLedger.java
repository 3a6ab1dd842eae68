package io.weir.node.concurrency.decide;

import io.weir.node.concurrency.decide.SlotPool.Holder;
import io.weir.node.state.decide.Patience;
import io.weir.protocol.cluster.SlotMessage;
import io.weir.protocol.cluster.SlotMessage.Claim;
import io.weir.protocol.cluster.SlotMessage.Claims;
import io.weir.protocol.cluster.SlotMessage.Grant;
import io.weir.protocol.cluster.SlotMessage.Grants;
import io.weir.protocol.cluster.SlotMessage.SlotKey;
import io.weir.protocol.cluster.SlotMessage.Unknown;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The leases of all nodes at the coordinator. It is rebuilt from their claims, so nothing is stored. Not thread-safe. */
final class SlotLedger {
    private static final int MAX_GRANTS = 1000;

    private final String self;
    private final BiConsumer<String, SlotMessage> network;
    private final Patience patience;
    private final Map<String, Lease> leases = new LinkedHashMap<>();
    private final Map<SlotKey, SlotPool> pools = new HashMap<>();
    private final Set<Lease> due = new LinkedHashSet<>();
    private boolean granting;

    private static final class Lease {
        final String node;
        final Map<SlotKey, Holder> holders = new LinkedHashMap<>();
        final Set<Holder> changed = new LinkedHashSet<>();
        final Set<Holder> unconfirmed = new LinkedHashSet<>();
        /** From before a reset. They count until the node has sent all its keys. */
        final Set<SlotKey> outdated = new HashSet<>();

        long sequence;
        long number;
        long claimedNanos;
        boolean needsReply;
        boolean complete;

        Lease(String node) {
            this.node = node;
        }
    }

    SlotLedger(String self, BiConsumer<String, SlotMessage> network, Patience patience) {
        this.self = self;
        this.patience = patience;
        this.network = network;
    }

    void clear() {
        leases.clear();
        pools.clear();
        due.clear();
        granting = false;
    }

    boolean isEmpty() {
        return leases.isEmpty();
    }

    boolean hasAllKeysOf(String node) {
        Lease lease = leases.get(node);
        return lease != null && lease.complete;
    }

    /** How many nodes have sent all their keys, and still renew their leases. */
    long claimants(long nowNanos) {
        return leases.values().stream()
                .filter(lease -> lease.complete && nowNanos - lease.claimedNanos < SlotTimes.LEASE)
                .count();
    }

    List<String> holders() {
        return leases.values().stream()
                .filter(lease -> !lease.holders.isEmpty() || !lease.complete)
                .map(lease -> lease.node)
                .toList();
    }

    /** Call before anything else at a new time. */
    void advance(boolean mayGrant, long nowNanos) {
        boolean begins = mayGrant && !granting;
        granting = mayGrant;
        if (begins) {
            pools.values().forEach(pool -> allocate(pool, null, nowNanos));
        }
    }

    /** Frees the slots of silent nodes. One that is only slow no longer uses them, but may still have requests in flight. */
    void tick(Set<String> kept, long nowNanos) {
        for (Lease lease : List.copyOf(leases.values())) {
            if (nowNanos - lease.claimedNanos >= SlotTimes.RECLAIM + patience.extraNanos(nowNanos)
                    && !kept.contains(lease.node)) {
                List.copyOf(lease.holders.keySet()).forEach(key -> remove(lease, key, nowNanos));
                leases.remove(lease.node);
                due.remove(lease);
            }
        }
    }

    void onClaims(Claims claims, long nowNanos) {
        if (!claims.reset() && !leases.containsKey(claims.from())) {
            network.accept(claims.from(), new Unknown(self, claims.sequence()));
            return;
        }
        Lease lease = leases.computeIfAbsent(claims.from(), Lease::new);
        if (claims.sequence() <= lease.sequence) {
            return;
        }
        lease.sequence = claims.sequence();
        if (!lease.holders.isEmpty()) {
            patience.late(nowNanos - lease.claimedNanos - SlotTimes.RENEW, nowNanos);
        }
        lease.claimedNanos = nowNanos;
        lease.needsReply = true;
        lease.complete = claims.complete();
        due.add(lease);
        lease.unconfirmed.stream()
                .filter(holder -> holder.sentNumber > claims.heard())
                .forEach(lease.changed::add);
        lease.unconfirmed.clear();
        if (claims.reset()) {
            lease.outdated.addAll(lease.holders.keySet());
        }
        claims.claims().forEach(claim -> apply(lease, claim, nowNanos));
        if (claims.complete()) {
            List.copyOf(lease.outdated).forEach(key -> remove(lease, key, nowNanos));
        }
    }

    private void apply(Lease lease, Claim claim, long nowNanos) {
        lease.outdated.remove(claim.key());
        Holder holder = lease.holders.computeIfAbsent(
                claim.key(),
                key -> pools.computeIfAbsent(key, _ -> new SlotPool(key, nowNanos))
                        .add(lease.node, nowNanos));
        holder.claim(claim, granting, nowNanos);
        if (holder.isEmpty()) {
            remove(lease, claim.key(), nowNanos);
        } else {
            lease.changed.add(holder);
            allocate(holder.pool(), holder, nowNanos);
        }
    }

    private void remove(Lease lease, SlotKey key, long nowNanos) {
        lease.outdated.remove(key);
        Holder holder = lease.holders.remove(key);
        if (holder == null) {
            return;
        }
        lease.changed.remove(holder);
        lease.unconfirmed.remove(holder);
        if (holder.pool().remove(holder)) {
            pools.remove(key);
        } else {
            allocate(holder.pool(), null, nowNanos);
        }
    }

    private void allocate(SlotPool pool, @Nullable Holder claimant, long nowNanos) {
        if (granting) {
            pool.allocate(claimant, this::changed, nowNanos);
        }
    }

    private void changed(Holder holder) {
        Lease lease = leases.get(holder.node);
        if (lease != null) {
            lease.changed.add(holder);
            due.add(lease);
        }
    }

    /** Only for the elected coordinator. */
    void send(long nowNanos) {
        for (Lease lease : due) {
            lease.changed.removeIf(holder -> lease.outdated.contains(holder.pool().key));
            while (lease.needsReply || !lease.changed.isEmpty()) {
                lease.number++;
                List<Grant> grants = new ArrayList<>();
                for (Iterator<Holder> next = lease.changed.iterator();
                        next.hasNext() && grants.size() < MAX_GRANTS;
                        next.remove()) {
                    Holder holder = next.next();
                    holder.sentNumber = lease.number;
                    lease.unconfirmed.add(holder);
                    grants.add(holder.grant(nowNanos));
                }
                network.accept(lease.node, new Grants(self, lease.sequence, lease.number, lease.needsReply, grants));
                lease.needsReply = false;
            }
        }
        due.clear();
    }
}
