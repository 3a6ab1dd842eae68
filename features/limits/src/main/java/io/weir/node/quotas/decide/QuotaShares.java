package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.QuotaGrants.Grant;
import io.weir.node.quotas.decide.QuotaGrants.Holding;
import io.weir.node.quotas.decide.QuotaGrants.Margin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** How much credit a node takes, and which margins that needs. Pure. */
final class QuotaShares {
    /** Without standing credit, that of all running nodes is at most the quota divided by this. */
    static final int CREDIT_DIVISOR = 1_000;

    /** Held and lost credit together stay within this multiple of the standing credit, so that a crash loop cannot use up a quota. */
    private static final int MAX_WITH_LOST = 3;

    private QuotaShares() {}

    /** The credit of all running nodes. */
    private static long total(QuotaAccount account) {
        return account.isStanding() ? account.standing : account.limit / CREDIT_DIVISOR;
    }

    static long share(QuotaAccount account, int members) {
        long share = total(account) / (account.isStanding() ? account.holders : Math.max(1, members));
        return share - share % account.cost;
    }

    /** Nodes that are cut off still use their shares, and a gain of a tenth is not worth a write from every node. */
    static int holders(QuotaAccount account, int members) {
        boolean stays = account.lost > 0 || members * 10 > account.holders * 9;
        return Math.max(members, stays ? account.holders : 1);
    }

    /** What each account will have after the next write of this member. */
    static Map<QuotaAccount, Long> credits(QuotaGrants known, long uid, Map<QuotaAccount, Long> wanted) {
        Map<QuotaAccount, Long> credits = new LinkedHashMap<>();
        wanted.forEach((account, amount) -> credits.put(account, Math.min(account.credit, amount)));
        wanted.forEach((account, amount) -> {
            if (amount > account.credit) {
                long all = all(known.with(uid, holding(0, credits)), account);
                long maxWithLost = account.isStanding()
                        ? Math.max(MAX_WITH_LOST * account.standing, account.limit / QuotaGrants.MARGIN_DIVISOR)
                        : account.limit / QuotaGrants.MARGIN_DIVISOR;
                long room = Math.min(maxWithLost - all, total(account) - (all - account.lost));
                long gained = Math.max(0, Math.min(amount - account.credit, room));
                credits.put(account, account.credit + gained - gained % account.cost);
            }
        });
        return credits;
    }

    private static long all(QuotaGrants grants, QuotaAccount account) {
        return grants.open(account, Set.of(), null);
    }

    /**
     * The margins after the next write. Each is wider than all credit, so that a key can go on while the nodes report it. A change
     * makes every node read again, so a margin stays as long as it roughly fits.
     *
     * @param planned with these credits
     */
    static Map<Long, Margin> margins(QuotaGrants planned, Map<QuotaAccount, Long> credits, long nowMillis) {
        Map<Long, Margin> needed = new HashMap<>();
        credits.forEach((account, amount) -> {
            Margin old = planned.margins().get(account.scope);
            if (amount > 0 && (account.isStanding() || old != null)) {
                Margin any = new Margin(0, account.endMillis); // with a margin, earlier grants count in full
                long all = all(planned.withMargins(Map.of(account.scope, any)), account);
                long slack = Math.max(account.limit / QuotaGrants.MARGIN_DIVISOR, 2 * account.cost);
                long best = Math.max(all, total(account) + account.lost) + slack;
                needed.merge(
                        account.scope,
                        old != null && old.amount() >= all + slack / 2 && old.amount() <= best + slack
                                ? old
                                : new Margin(best, account.endMillis),
                        (one, other) -> one.amount() >= other.amount() ? one : other);
            }
        });
        if (planned.margins().entrySet().containsAll(needed.entrySet())) {
            return planned.margins();
        }
        planned.margins().forEach((scope, margin) -> {
            if (nowMillis <= margin.endMillis() + QuotaGrants.GRACE_MILLIS) {
                needed.putIfAbsent(scope, margin);
            }
        });
        return needed;
    }

    static Holding holding(long seen, Map<QuotaAccount, Long> credits) {
        List<Grant> all = new ArrayList<>();
        credits.forEach((account, amount) -> {
            if (amount > 0) {
                all.add(new Grant(account.scope, account.limit, amount, account.endMillis));
            }
        });
        return new Holding(seen, all);
    }
}
