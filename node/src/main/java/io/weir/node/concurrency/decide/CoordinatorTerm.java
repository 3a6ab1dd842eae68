package io.weir.node.concurrency.decide;

import io.weir.protocol.cluster.SlotMessage;
import io.weir.protocol.cluster.SlotMessage.Candidacy;
import io.weir.protocol.cluster.SlotMessage.Promise;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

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
    /** The newest of each voter, with {@code otherAgeNanos} replaced by a time. */
    private final Map<String, Vote> votes = new HashMap<>();

    private List<String> cores = List.of();

    private String promisedTo = "";
    private long promisedUntilNanos;
    private long otherUntilNanos;

    private long neededUntilNanos;
    private long sentNanos;
    /** Promises for earlier candidacies do not count. */
    private long withdrawnNanos;

    private long endNanos;
    private long otherLeasesEndNanos;

    private record Vote(long sentNanos, long otherUntilNanos) {}

    /** @param onOtherTerm runs when a term begins, if another node may have been the coordinator since the last one */
    CoordinatorTerm(String self, BiConsumer<String, SlotMessage> network, Runnable onOtherTerm, long nowNanos) {
        this.self = self;
        this.network = network;
        this.onOtherTerm = onOtherTerm;
        promisedUntilNanos = nowNanos - SlotTimes.LEASE * 2;
        otherUntilNanos = promisedUntilNanos;
        neededUntilNanos = nowNanos;
        sentNanos = nowNanos - RENEW;
        withdrawnNanos = sentNanos;
        endNanos = promisedUntilNanos;
        otherLeasesEndNanos = nowNanos;
    }

    void members(List<String> allCores) {
        cores = allCores;
        votes.keySet().retainAll(allCores);
    }

    boolean isElected(long nowNanos) {
        return nowNanos - endNanos < 0;
    }

    /** Whether it may also hand out slots that no node has: all leases of other coordinators have ended. */
    boolean mayGrant(long nowNanos) {
        return isElected(nowNanos) && nowNanos - otherLeasesEndNanos >= 0;
    }

    /** The other node that has this one's promise; empty if there is none. */
    String rival(long nowNanos) {
        return nowNanos - promisedUntilNanos < 0 && !promisedTo.equals(self) ? promisedTo : "";
    }

    void needed(long nowNanos) {
        neededUntilNanos = nowNanos + NEEDED;
    }

    void send(long nowNanos) {
        if (nextStep(nowNanos) > 0 || !rival(nowNanos).isEmpty() || !cores.contains(self)) {
            return;
        }
        sentNanos = nowNanos;
        Candidacy candidacy = new Candidacy(self, nowNanos, isElected(nowNanos));
        cores.forEach(core -> network.accept(core, candidacy));
    }

    long nextStep(long nowNanos) {
        if (nowNanos - neededUntilNanos >= 0) {
            return SlotNode.NEVER;
        }
        return rival(nowNanos).isEmpty() && cores.contains(self)
                ? Math.max(0, sentNanos + (isElected(nowNanos) ? RENEW : RETRY) - nowNanos)
                : RETRY;
    }

    void onCandidacy(Candidacy candidacy, long nowNanos) {
        String candidate = candidacy.from();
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
            otherUntilNanos = promisedUntilNanos;
            promisedTo = candidate;
        }
        promisedUntilNanos = nowNanos + SlotTimes.longer(SlotTimes.PROMISE);
        network.accept(candidate, new Promise(self, candidacy.sentNanos(), nowNanos - otherUntilNanos));
    }

    void onPromise(Promise promise, long nowNanos) {
        if (promise.sentNanos() - withdrawnNanos <= 0 || !cores.contains(promise.from())) {
            return;
        }
        long age = promise.otherAgeNanos();
        votes.merge(
                promise.from(),
                new Vote(promise.sentNanos(), nowNanos - (age - age / 40)),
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
            begin(majority.stream()
                    .map(Vote::otherUntilNanos)
                    .reduce(SlotTimes::later)
                    .orElseThrow());
        }
        endNanos = SlotTimes.later(endNanos, majority.get(majority.size() - 1).sentNanos() + SlotTimes.PROMISE);
    }

    private void begin(long otherTermEndNanos) {
        if (otherTermEndNanos - endNanos > 0) {
            otherLeasesEndNanos = otherTermEndNanos + SlotTimes.longer(SlotTimes.LEASE);
            onOtherTerm.run();
        }
    }
}
