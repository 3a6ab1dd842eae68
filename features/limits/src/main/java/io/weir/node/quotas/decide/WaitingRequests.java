package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.QuotaCredit.Counts;
import io.weir.node.quotas.decide.QuotaLedger.Lookup;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The requests that an event loop could not decide on credit. Not thread-safe.
 *
 * <p>Invariant: each request is decided exactly once. One that is admitted is counted once: on credit, in place of a refund, by its claim,
 * or by a charge if it fails open. One that is not admitted is not counted, so a claim that is granted too late is refunded.
 */
final class WaitingRequests {
    private final QuotaCredit credit;
    private final QuotaRefunds refunds;
    private final CountView view;
    private final Set<Request> requests = new LinkedHashSet<>();

    /** Those with a claim in the write that is under way, in the order of the claims. Some may be decided by now. */
    private List<Request> claiming = List.of();

    static final class Request {
        final QuotaKey key;
        final long sinceNanos;
        private final LongConsumer callback;

        /** The key's count after this request's last claim. */
        private long count = QuotaCredit.UNKNOWN;

        private boolean lacksCount;
        private boolean countWasRead;
        private boolean inWrite;
        private boolean admittedUncounted;

        Request(QuotaKey key, LongConsumer callback, long sinceNanos) {
            this.key = key;
            this.callback = callback;
            this.sinceNanos = sinceNanos;
        }

        long count() {
            return count;
        }

        /** Whether it could be decided on credit if its count were read. That is tried once. */
        boolean needsCount() {
            return lacksCount && !countWasRead && !inWrite && key.account().credit > 0;
        }
    }

    WaitingRequests(QuotaCredit credit, QuotaRefunds refunds, CountView view) {
        this.credit = credit;
        this.refunds = refunds;
        this.view = view;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** The oldest first. */
    Collection<Request> all() {
        return Collections.unmodifiableSet(requests);
    }

    /** Returns whether the request waits. Otherwise it is decided. */
    boolean add(Request request, Counts local) {
        return !decidesLocally(request, local) && requests.add(request);
    }

    /** Decides those that need the log no longer. */
    void retry(Counts local) {
        requests.removeIf(request -> decidesLocally(request, local));
    }

    private boolean decidesLocally(Request request, Counts local) {
        if (admitsOnRefund(request, local)) {
            return true;
        }
        QuotaKey key = request.key;
        QuotaAccount account = key.account();
        boolean refunding = refunds.isWriting(key);
        if (refunding && !account.isStanding()) {
            return false;
        }
        long result = account.isExhausted(Math.max(0, request.count))
                ? QuotaCredit.DENIED
                : credit.take(account, key.id(), local);
        if (result == QuotaCredit.WAIT && account.isStanding()) {
            result = credit.takeExactly(key, local);
        }
        if (result == QuotaCredit.WAIT || refunding && result == QuotaCredit.DENIED) {
            request.lacksCount = view.count(key, local) == QuotaCredit.UNKNOWN;
            return false;
        }
        request.callback.accept(result);
        return true;
    }

    /** A refund stands for a request that is counted, so another can take its place. */
    private boolean admitsOnRefund(Request request, Counts local) {
        QuotaAccount account = request.key.account();
        long held = refunds.held(request.key);
        if (held < account.cost) {
            return false;
        }
        long count = Math.max(request.count, view.count(request.key, local));
        if (count == QuotaCredit.UNKNOWN || account.isExhausted(count - held)) {
            return false;
        }
        refunds.spend(request.key, account.cost);
        request.callback.accept(account.remaining(Math.max(0, count - held) + account.cost));
        return true;
    }

    void deny(Request request) {
        requests.remove(request);
        request.callback.accept(QuotaCredit.DENIED);
    }

    /** The request gets 503, unless its quota fails open. */
    void giveUp(Request request) {
        requests.remove(request);
        QuotaAccount account = request.key.account();
        request.admittedUncounted = account.failsOpen;
        if (!request.inWrite) {
            chargeIfAdmitted(request);
        }
        request.callback.accept(account.failsOpen ? account.remaining(Math.max(0, request.count)) : QuotaCredit.WAIT);
    }

    private void chargeIfAdmitted(Request request) {
        if (request.admittedUncounted && !credit.isFull()) {
            credit.charge(request.key.account(), request.key.id(), request.key.account().cost);
        }
    }

    List<QuotaKey> keysToLookUp() {
        return keys(requests.stream().filter(Request::needsCount).toList());
    }

    /** Returns the keys of these requests, whose counts are now read from the leader. */
    List<QuotaKey> beginPeek(List<Request> some) {
        some.forEach(request -> request.countWasRead = true);
        return keys(some);
    }

    private static List<QuotaKey> keys(List<Request> some) {
        return some.stream().map(request -> request.key).distinct().toList();
    }

    private record Copied(long index, Map<Long, Long> counts) implements Counts {
        @Override
        public long count(QuotaAccount account, long id) {
            return counts.getOrDefault(id, QuotaCredit.UNKNOWN);
        }
    }

    /** @param counts by id, at or after that index */
    void onLookup(Lookup lookup, long index, Map<Long, Long> counts) {
        Counts copy = new Copied(index, counts);
        for (Request request : List.copyOf(requests)) {
            if (request.needsCount() && counts.containsKey(request.key.id())) {
                // It is read again if a write has raised the minimum index meanwhile.
                request.countWasRead = index >= view.minIndex() || index < lookup.index();
                if (decidesLocally(request, copy)) {
                    requests.remove(request);
                }
            }
        }
    }

    /** Call when the counts of these keys may have been lowered. */
    void forgetCounts(Predicate<QuotaKey> lowered) {
        requests.stream()
                .filter(request -> lowered.test(request.key))
                .forEach(request -> request.count = QuotaCredit.UNKNOWN);
    }

    void beginClaims(List<Request> some) {
        some.forEach(request -> request.inWrite = true);
        claiming = some;
    }

    /** @param first the number of the write's first claim that belongs to a request */
    void onClaimed(int first, Set<Integer> refused, List<Long> counts) {
        for (int i = 0; i < claiming.size(); i++) {
            conclude(claiming.get(i), !refused.contains(first + i), counts.get(first + i));
        }
        claiming = List.of();
    }

    void takeBackClaims() {
        claiming.forEach(request -> conclude(request, false, request.count));
        claiming = List.of();
    }

    private void conclude(Request request, boolean granted, long count) {
        request.inWrite = false;
        request.count = count;
        if (!granted) {
            chargeIfAdmitted(request);
        } else if (requests.remove(request)) {
            request.callback.accept(request.key.account().remaining(count));
        } else if (!request.admittedUncounted) {
            refunds.add(request.key); // it was rejected meanwhile
        }
    }
}
