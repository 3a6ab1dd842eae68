package io.weir.node.limits.decide;

import io.weir.node.limits.decide.MemberMessage.Pongs;
import io.weir.node.limits.decide.MemberMessage.Spent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Which members have had {@linkplain OwnerCredit credit} from this node's owners, and what they have reported. Not thread-safe. */
final class CreditReports {
    private final Map<String, Account> accounts = new HashMap<>();

    /** Whether a member has left without its last report, most recently at {@link #lostNanos}. */
    private boolean lost;

    private long lostNanos;

    /** The account that {@link #isComplete} last missed. It is checked first, because each decision asks while a report is missing. */
    private @Nullable Account missing;

    private static final class Account {
        /** The number of the member's next request. */
        long next;

        /** When the last ping with credit was sent. */
        long grantedNanos;

        /** The member has reported all requests up to the ping of this time. */
        long reportedNanos;

        boolean retired;

        Account(long nowNanos) {
            reportedNanos = nowNanos - 1;
        }

        boolean isSettled() {
            return retired || reportedNanos - grantedNanos > 0;
        }

        boolean owesReport(long untilNanos) {
            return !isSettled() && reportedNanos - untilNanos < 0;
        }
    }

    /** Records a ping with credit, before it is sent. */
    void granted(String member, long sentNanos) {
        accounts.computeIfAbsent(member, _ -> new Account(sentNanos)).grantedNanos = sentNanos;
    }

    /** All of the member's requests with lower numbers have been counted. */
    long confirmed(String member) {
        Account account = accounts.get(member);
        return account == null ? 0 : account.next;
    }

    /** @param count receives the key of each request that was not reported before */
    void onPongs(String member, Pongs pongs, Consumer<BucketKey> count) {
        Account account = accounts.get(member);
        if (account == null) {
            return;
        }
        Spent spent = pongs.spent();
        List<BucketKey> keys = spent.keys();
        for (long i = Math.max(0, account.next - spent.first()); i < keys.size(); i++) {
            count.accept(keys.get((int) i));
        }
        account.next = Math.max(account.next, spent.first() + keys.size());
        if (spent.complete() && pongs.pingSent() - account.reportedNanos > 0) {
            account.reportedNanos = pongs.pingSent();
            account.retired |= pongs.retired();
        }
    }

    void members(Set<String> joined, long nowNanos) {
        accounts.forEach((member, account) -> {
            if (!joined.contains(member) && !account.isSettled()) {
                lost = true;
                lostNanos = nowNanos;
            }
        });
        accounts.keySet().retainAll(joined);
        missing = null;
    }

    /** Whether all requests have been reported that a partition's credit allowed. Pings sent in this period granted it. */
    boolean isComplete(long fromNanos, long untilNanos) {
        if (lost && lostNanos - fromNanos >= 0 || missing != null && missing.owesReport(untilNanos)) {
            return false;
        }
        for (Account account : accounts.values()) {
            if (account.owesReport(untilNanos)) {
                missing = account;
                return false;
            }
        }
        return true;
    }
}
