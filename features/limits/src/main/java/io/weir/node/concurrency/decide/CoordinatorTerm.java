package io.weir.node.concurrency.decide;

import io.weir.node.state.decide.Patience;
import io.weir.protocol.cluster.SlotMessage;
import io.weir.protocol.cluster.SlotMessage.Candidacy;
import io.weir.protocol.cluster.SlotMessage.Handover;
import io.weir.protocol.cluster.SlotMessage.Promise;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Elects one core node as the coordinator, for as long as it gets claims. It has the promises of a majority, so no two terms
 * overlap. Each promise states when the voter's last one to another node ended. So a new coordinator knows how long the leases of
 * its predecessor may last, and the first request after a quiet time need not wait for any. Not thread-safe.
 */
final class CoordinatorTerm {
    private static final long RENEW = 200 * SlotTimes.MILLISECOND;
    private static final long RETRY = 50 * SlotTimes.MILLISECOND;
    /** A node that gets no claims, perhaps because it can only send, lets its term end. */
    private static final long NEEDED = 1000 * SlotTimes.MILLISECOND;

    private final String self;
    private final BiConsumer<String, SlotMessage> network;
    private final Runnable onOtherTerm;
    private final Patience patience;
    /** The newest of each voter, with {@code otherAgeNanos} replaced by a time. */
    private final Map<String, Vote> votes = new HashMap<>();

    private List<String> cores = List.of();

    private String promisedTo = "";
    private long promisedUntilNanos;
    private String other = "";
    private long otherUntilNanos;

    private long roundTripNanos;
    private long neededUntilNanos;
    private long sentNanos;
    /** Promises for earlier candidacies do not count. */
    private long withdrawnNanos;

    private long endNanos;

    /** Whether nodes may still have requests in flight under the leases of another coordinator, and when those end. */
    private boolean otherLeases;

    private long otherLeasesEndNanos;

    /** The last one received, and the one with which this term has begun. */
    private Handover handover = new Handover("", List.of());

    private @Nullable Handover inherited;
    /** Not empty once this node has resigned. */
    private String successor = "";

    private record Vote(long sentNanos, String other, long otherUntilNanos) {}

    /** @param onOtherTerm runs when a term begins, if another node may have been the coordinator since the last one */
    CoordinatorTerm(
            String self,
            BiConsumer<String, SlotMessage> network,
            Runnable onOtherTerm,
            Patience patience,
            long nowNanos) {
        this.self = self;
        this.network = network;
        this.onOtherTerm = onOtherTerm;
        this.patience = patience;
        promisedUntilNanos = nowNanos - SlotTimes.LEASE * 2;
        otherUntilNanos = promisedUntilNanos;
        neededUntilNanos = nowNanos;
        sentNanos = nowNanos - RENEW;
        withdrawnNanos = sentNanos;
        endNanos = promisedUntilNanos;
    }

    void members(List<String> allCores) {
        cores = allCores;
        votes.keySet().retainAll(allCores);
    }

    void setRoundTrip(long nanos) {
        roundTripNanos = nanos;
    }

    boolean isElected(long nowNanos) {
        return nowNanos - endNanos < 0;
    }

    /**
     * Whether it may also hand out slots that no node has: all leases of other coordinators have ended, or are known.
     *
     * @param hasClaimed whether a node has sent all its keys
     * @param allClaim whether all nodes have, so that no silent one needs patience
     */
    boolean mayGrant(Predicate<String> hasClaimed, BooleanSupplier allClaim, long nowNanos) {
        long overdue = nowNanos - otherLeasesEndNanos;
        if (otherLeases
                && (overdue >= patience.extraNanos(nowNanos)
                        || overdue >= 0 && allClaim.getAsBoolean()
                        || inherited != null && inherited.holders().stream().allMatch(hasClaimed))) {
            otherLeases = false;
        }
        return isElected(nowNanos) && !otherLeases;
    }

    /** The other node that has this one's promise, or else its successor; empty if there is none. */
    String rival(long nowNanos) {
        return nowNanos - promisedUntilNanos < 0 && !promisedTo.equals(self) ? promisedTo : successor;
    }

    /** Ends this node's term, and it is never a candidate again. */
    void resign(String next, long nowNanos) {
        successor = next;
        withdraw(nowNanos);
    }

    /** Ends this node's term. Another one needs new promises. */
    void withdraw(long nowNanos) {
        votes.clear();
        if (isElected(nowNanos)) {
            endNanos = nowNanos;
        }
        withdrawnNanos = nowNanos;
    }

    void onHandover(Handover received, long nowNanos) {
        handover = received;
        release(received.from(), nowNanos);
        needed(nowNanos);
    }

    private void release(String resigned, long nowNanos) {
        if (promisedTo.equals(resigned) && nowNanos - promisedUntilNanos < 0) {
            promisedUntilNanos = nowNanos;
        }
    }

    void needed(long nowNanos) {
        neededUntilNanos = nowNanos + NEEDED;
    }

    void send(long nowNanos) {
        if (nextStep(nowNanos) > 0 || !rival(nowNanos).isEmpty() || !cores.contains(self)) {
            return;
        }
        sentNanos = nowNanos;
        Candidacy candidacy = new Candidacy(self, nowNanos, isElected(nowNanos), handover.from());
        cores.forEach(core -> network.accept(core, candidacy));
    }

    long nextStep(long nowNanos) {
        if (nowNanos - neededUntilNanos >= 0) {
            return SlotNode.NEVER;
        }
        return rival(nowNanos).isEmpty() && cores.contains(self)
                ? Math.max(
                        0,
                        sentNanos + (isElected(nowNanos) ? RENEW : Math.min(RENEW, RETRY + roundTripNanos)) - nowNanos)
                : RETRY;
    }

    void onCandidacy(Candidacy candidacy, long nowNanos) {
        String candidate = candidacy.from();
        release(candidacy.succeeds(), nowNanos);
        boolean outranks = candidacy.elected() || cores.indexOf(candidate) < cores.indexOf(self);
        if (promisedTo.equals(self) && !candidate.equals(self) && !isElected(nowNanos) && outranks) {
            // Of two candidates one must give way. Its promise to itself has counted until the end of its last term.
            promisedUntilNanos = SlotTimes.later(endNanos, otherUntilNanos);
            withdrawnNanos = nowNanos;
            votes.clear();
        }
        if (!candidate.equals(promisedTo)) {
            if (nowNanos - promisedUntilNanos < 0) {
                return;
            }
            other = promisedTo;
            otherUntilNanos = promisedUntilNanos;
            promisedTo = candidate;
        }
        promisedUntilNanos = nowNanos + SlotTimes.longer(SlotTimes.PROMISE);
        network.accept(candidate, new Promise(self, candidacy.sentNanos(), other, nowNanos - otherUntilNanos));
    }

    void onPromise(Promise promise, long nowNanos) {
        patience.late(nowNanos - promise.sentNanos() - roundTripNanos, nowNanos);
        if (promise.sentNanos() - withdrawnNanos <= 0 || !cores.contains(promise.from())) {
            return;
        }
        long age = promise.otherAgeNanos();
        votes.merge(
                promise.from(),
                new Vote(promise.sentNanos(), promise.other(), nowNanos - (age - age / 40)),
                (old, next) -> next.sentNanos() - old.sentNanos() > 0 ? next : old);
        List<Vote> majority = votes.values().stream()
                .filter(vote -> nowNanos - vote.sentNanos() < SlotTimes.PROMISE)
                .sorted(Comparator.comparingLong(vote -> nowNanos - vote.sentNanos()))
                .limit(cores.size() / 2 + 1)
                .toList();
        if (majority.size() * 2 <= cores.size()) {
            return;
        }
        if (!isElected(nowNanos)) {
            begin(majority);
        }
        endNanos = SlotTimes.later(endNanos, majority.getLast().sentNanos() + SlotTimes.PROMISE);
    }

    private void begin(List<Vote> majority) {
        long otherTermEndNanos = majority.stream()
                .map(Vote::otherUntilNanos)
                .reduce(SlotTimes::later)
                .orElseThrow();
        if (otherTermEndNanos - endNanos > 0) {
            otherLeases = true;
            otherLeasesEndNanos = otherTermEndNanos + SlotTimes.RECLAIM;
            // A term in between would have had the promise of one of these voters.
            boolean follows = !handover.from().isEmpty()
                    && majority.stream().allMatch(vote -> vote.other().equals(handover.from()));
            inherited = follows ? handover : null;
            onOtherTerm.run();
        }
        handover = new Handover("", List.of());
    }
}
