package io.weir.node.limits.decide;

import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The costs that responses have reported and owners have not confirmed yet. For each key one charge is under way at a
 * time, so that the owner recognizes a resend by its time; later costs add up for the next one. Control side only.
 */
final class PendingCharges {
    private final String self;
    private final LimitTimes times;
    private final Map<BucketKey, Account> accounts = new LinkedHashMap<>();

    private static final class Account {
        long unsent;
        long sentNanos;

        @Nullable
        Ask unconfirmed;
    }

    PendingCharges(String self, LimitTimes times) {
        this.self = self;
        this.times = times;
    }

    void add(BucketKey key, long tokens, long nowNanos) {
        Account account = accounts.get(key);
        if (account == null) {
            account = new Account();
            account.sentNanos = nowNanos - 1;
            accounts.put(key, account);
        }
        account.unsent += tokens;
    }

    void confirm(Grant receipt) {
        Account account = accounts.get(receipt.key());
        if (account != null && account.unconfirmed != null && account.unconfirmed.askSent() == receipt.askSent()) {
            account.unconfirmed = null;
        }
    }

    boolean isPending() {
        return !accounts.isEmpty();
    }

    /** Adds the charges that are due to {@code outbox}. */
    void send(List<LeaseMessage> outbox, long nowNanos) {
        if (!accounts.isEmpty()) {
            accounts.entrySet().removeIf(entry -> !send(entry.getKey(), entry.getValue(), outbox, nowNanos));
        }
    }

    /** Returns whether the account is still needed. */
    private boolean send(BucketKey key, Account account, List<LeaseMessage> outbox, long nowNanos) {
        if (nowNanos - account.sentNanos < (account.unconfirmed == null ? 1 : times.askAgain())) {
            return true;
        }
        if (account.unconfirmed == null) {
            if (account.unsent == 0) {
                return false;
            }
            account.unconfirmed = new Ask(key, self, 0, 0, 0, 0, nowNanos, account.unsent);
            account.unsent = 0;
        }
        account.sentNanos = nowNanos;
        outbox.add(account.unconfirmed);
        return true;
    }
}
