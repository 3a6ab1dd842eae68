package io.weir.node.concurrency.decide;

import io.weir.config.model.Importance;
import io.weir.protocol.cluster.SlotMessage.Claim;
import io.weir.protocol.cluster.SlotMessage.Grant;
import io.weir.protocol.cluster.SlotMessage.Latencies;
import io.weir.protocol.cluster.SlotMessage.SlotKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The slots of one key at the coordinator. While there are enough, a node that needs more gets half of the free ones, and no other
 * node is involved. When they are scarce, they are divided by importance and demand. A slot is granted only after its last holder has reported
 * that it is free. Not thread-safe.
 */
final class SlotPool {
    private static final long SCARCE_NANOS = SlotTimes.WATCH / 2;

    /** A queue that is gone sooner is a burst, and no reason to shorten it. */
    private static final long BURST_NANOS = 1500 * SlotTimes.MILLISECOND;

    final SlotKey key;
    private final List<Holder> holders = new ArrayList<>(1);
    private int max;
    private @Nullable AdaptiveLimit adaptive;
    private long scarceUntilNanos;
    /** When no request was waiting. */
    private long drainedNanos;

    private boolean overloaded;

    /** What one node has and needs. */
    final class Holder {
        final String node;
        /** The number of the last message with its grant. */
        long sentNumber;

        private int allowed;
        /** The most that the node may be using. */
        private int held;

        private int used;
        private int demand;
        private List<Integer> waiting = List.of();
        private long oldestNanos;
        private int target;
        private int share = -1;
        private int sentMax;
        /** Whether it has reported its demand since the slots became scarce. */
        private boolean current;

        private long watchedNanos;

        private Holder(String node, long nowNanos) {
            this.node = node;
            this.watchedNanos = nowNanos - SlotTimes.WATCH;
        }

        SlotPool pool() {
            return SlotPool.this;
        }

        /** @param granting false while the limit has no effect on the nodes */
        void claim(Claim claim, boolean granting, long nowNanos) {
            if (demand() == used()) {
                drainedNanos = nowNanos;
            }
            allowed = claim.allowed();
            held = Math.max(allowed, claim.used());
            waiting = claim.waiting();
            used = claim.used();
            demand = used + claim.allWaiting();
            oldestNanos = nowNanos - claim.waitedNanos();
            current = true;
            Latencies latencies = claim.latencies();
            if (latencies == null) {
                adaptive = null;
                max = claim.max();
                return;
            }
            AdaptiveLimit limit =
                    adaptive == null ? new AdaptiveLimit(claim.max(), latencies.baselineMicros(), nowNanos) : adaptive;
            adaptive = limit;
            if (granting && claim.max() == limit.max()) {
                limit.add(latencies, used(), nowNanos);
            }
            max = limit.max();
            overloaded = limit.isOverloaded(nowNanos) && (overloaded || nowNanos - drainedNanos >= BURST_NANOS);
        }

        boolean isEmpty() {
            return held == 0 && demand == 0;
        }

        /** The waiting requests of one importance for which no slot is on its way. The most important ones get the slots. */
        private int queued(int rank) {
            int coming = Math.max(allowed, share) - used;
            for (int before = 0; before < rank; before++) {
                coming -= waiting.get(before);
            }
            return Math.max(0, waiting.get(rank) - Math.max(0, coming));
        }

        Grant grant(long nowNanos) {
            sentMax = max;
            boolean scarce = isScarce(nowNanos);
            if (scarce) {
                watchedNanos = nowNanos;
            }
            List<Integer> othersWaiting = IntStream.range(0, waiting.size())
                    .mapToObj(rank -> holders.stream()
                                    .mapToInt(holder -> holder.queued(rank))
                                    .sum()
                            - queued(rank))
                    .toList();
            AdaptiveLimit limit = adaptive;
            return new Grant(
                    key,
                    max,
                    allowed,
                    share,
                    scarce,
                    scarce && !current,
                    othersWaiting,
                    holders.size(),
                    limit != null && overloaded,
                    limit == null ? 0 : limit.baselineMicros());
        }
    }

    SlotPool(SlotKey key, long nowNanos) {
        this.key = key;
        this.scarceUntilNanos = nowNanos;
        this.drainedNanos = nowNanos;
    }

    Holder add(String node, long nowNanos) {
        Holder holder = new Holder(node, nowNanos);
        holders.add(holder);
        return holder;
    }

    /** Returns whether no holder is left. */
    boolean remove(Holder holder) {
        holders.remove(holder);
        return holders.isEmpty();
    }

    private int waiting(int rank) {
        return holders.stream().mapToInt(holder -> holder.waiting.get(rank)).sum();
    }

    private int used() {
        return holders.stream().mapToInt(holder -> holder.used).sum();
    }

    private int demand() {
        return holders.stream().mapToInt(holder -> holder.demand).sum();
    }

    private boolean isScarce(long nowNanos) {
        return nowNanos - scarceUntilNanos < 0;
    }

    /** @param changed receives the holders that must get a grant */
    void allocate(@Nullable Holder claimant, Consumer<Holder> changed, long nowNanos) {
        int free = max - holders.stream().mapToInt(holder -> holder.held).sum();
        int lacking = holders.stream()
                .mapToInt(holder -> Math.max(0, holder.demand - holder.held))
                .sum();
        boolean lacks = lacking > free;
        if (lacks) {
            if (!isScarce(nowNanos)) {
                holders.forEach(holder -> holder.current = holder.equals(claimant));
            }
            scarceUntilNanos = nowNanos + SCARCE_NANOS;
            divide(nowNanos);
        } else {
            addSpare(free - lacking);
        }
        int idle = Math.max(0, max - used());
        boolean usedUp = lacks && demand() > max && holders.stream().allMatch(holder -> holder.current);
        for (Holder holder : holders) {
            int allowed = Math.min(holder.target, Math.max(holder.allowed, holder.held + free));
            int share = usedUp ? Math.min(holder.target, holder.used + idle) : -1;
            boolean unwatched = lacks && nowNanos - holder.watchedNanos >= SCARCE_NANOS;
            if (allowed != holder.allowed || share != holder.share || unwatched || holder.sentMax != max) {
                changed.accept(holder);
            }
            free -= Math.max(0, allowed - holder.held);
            holder.held = Math.max(holder.held, allowed);
            holder.allowed = allowed;
            holder.share = share;
        }
    }

    private void addSpare(int spare) {
        for (Holder holder : holders) {
            holder.target = holder.allowed;
            if (holder.demand > holder.allowed) {
                int half = (spare + 1) / 2;
                spare -= half;
                holder.target = Math.max(holder.demand, holder.held) + half;
            }
        }
    }

    private void divide(long nowNanos) {
        long demand = demand();
        if (demand <= max) {
            holders.forEach(holder -> holder.target =
                    (int) (holder.demand + (max - demand) * (holder.demand + 1) / (demand + holders.size())));
            return;
        }
        holders.forEach(holder -> holder.target = 0);
        int ranks = Importance.values().length;
        int last = IntStream.range(0, ranks)
                .filter(rank -> waiting(rank) > 0)
                .max()
                .orElse(0);
        int left = max;
        for (int rank = 0; rank <= last && left > 0; rank++) {
            left -= divide(left, rank, rank == last, nowNanos);
        }
    }

    /**
     * Divides slots among the nodes with waiting requests of one importance, in proportion to demand. What rounding leaves goes to the
     * requests that have waited longest. Returns how many are taken.
     *
     * @param isLast nodes without waiting requests take part
     */
    private int divide(int slots, int rank, boolean isLast, long nowNanos) {
        Map<Holder, Integer> wanted = new LinkedHashMap<>();
        for (Holder holder : holders) {
            int waiting = holder.waiting.get(rank);
            if (waiting > 0 || isLast) {
                wanted.put(holder, waiting + Math.max(0, holder.used - holder.target));
            }
        }
        long sum = wanted.values().stream().mapToLong(Integer::longValue).sum();
        if (sum <= slots) {
            wanted.forEach((holder, count) -> holder.target += count);
            return (int) sum;
        }
        int left = slots;
        for (Map.Entry<Holder, Integer> entry : wanted.entrySet()) {
            int part = (int) ((long) slots * entry.getValue() / sum);
            entry.getKey().target += part;
            left -= part;
        }
        wanted.keySet().stream()
                .filter(holder -> holder.target < holder.demand)
                .sorted(Comparator.comparingLong(
                        holder -> holder.demand == holder.used ? 0 : holder.oldestNanos - nowNanos - 1))
                .limit(left)
                .toList()
                .forEach(holder -> holder.target++);
        return slots;
    }
}
