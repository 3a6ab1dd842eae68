package io.weir.node.quotas.decide;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The credit of all nodes, as the log has it.
 *
 * @param version changes whenever a node takes more credit
 * @param resets changes whenever a count is lowered that may have passed its threshold
 * @param margins by scope, for the quotas that have had standing credit in their period. Each write has them as a condition
 * @param byUid by the uid of each member
 */
public record QuotaGrants(String version, String resets, Map<Long, Margin> margins, Map<Long, Holding> byUid) {
    /** Ids of the entries besides those of the members. Part of the stored format. */
    public static final String VERSION = "version";

    public static final String RESETS = "resets";

    /** It is stored like the entry of a member whose amounts are 0. */
    public static final String MARGINS = "0";

    /** The least margin is the quota divided by this. */
    static final int MARGIN_DIVISOR = 100;

    /** Counts and credit outlive their period by this much, for nodes whose clocks are behind. */
    public static final long GRACE_MILLIS = 300_000;

    /** Credit for each key of one {@link QuotaAccount}. */
    public record Grant(long scope, long limit, long amount, long endMillis) {
        /** After a quota was lowered, the credit of an earlier crash could exceed all of it. */
        long amountOf(long otherLimit) {
            return otherLimit >= limit ? amount : (long) Math.ceil((double) amount * otherLimit / limit);
        }
    }

    /** @param seen the minimum index of the node's {@link CountView}. It has reported all that it admitted on earlier counts */
    public record Holding(long seen, List<Grant> grants) {
        /** Empty without grants. */
        public String encode() {
            return grants.isEmpty()
                    ? ""
                    : seen
                            + grants.stream()
                                    .map(one ->
                                            " " + one.scope + " " + one.limit + " " + one.amount + " " + one.endMillis)
                                    .collect(Collectors.joining());
        }

        static Holding decode(String text) {
            long[] numbers =
                    Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
            List<Grant> grants = new ArrayList<>();
            for (int i = 1; i < numbers.length; i += 4) {
                grants.add(new Grant(numbers[i], numbers[i + 1], numbers[i + 2], numbers[i + 3]));
            }
            return new Holding(numbers[0], grants);
        }
    }

    /** The last part of a quota, in which keys get no credit. All credit fits into it, also that of crashed nodes. */
    public record Margin(long amount, long endMillis) {}

    /** A key's count was at least this from that index on. */
    record Observation(long count, long index) {}

    public static QuotaGrants decode(Map<String, String> texts) {
        Map<Long, Holding> byUid = new HashMap<>();
        Map<Long, Margin> margins = new HashMap<>();
        texts.forEach((id, text) -> {
            if (id.equals(MARGINS)) {
                Holding.decode(text)
                        .grants
                        .forEach(one -> margins.put(one.scope, new Margin(one.limit, one.endMillis)));
            } else if (!id.equals(VERSION) && !id.equals(RESETS)) {
                byUid.put(Long.parseLong(id), Holding.decode(text));
            }
        });
        return new QuotaGrants(texts.getOrDefault(VERSION, ""), texts.getOrDefault(RESETS, ""), margins, byUid);
    }

    /** Equal margins have equal texts. */
    public static String encode(Map<Long, Margin> margins) {
        List<Grant> all = new ArrayList<>();
        new TreeMap<>(margins)
                .forEach((scope, margin) -> all.add(new Grant(scope, margin.amount, 0, margin.endMillis)));
        return new Holding(0, all).encode();
    }

    /** Whether nodes may hold credit of this quota without reporting each second. */
    boolean hasMargin(QuotaAccount account) {
        return margins.containsKey(account.scope);
    }

    /** False for a quota that is so small that each request is a claim. */
    boolean allowsCredit(QuotaAccount account) {
        return account.limit >= QuotaShares.CREDIT_DIVISOR || hasMargin(account);
    }

    /** From this count on, a key gets no credit. */
    long threshold(QuotaAccount account) {
        return threshold(account.scope, account.limit);
    }

    private long threshold(long scope, long limit) {
        Margin margin = margins.get(scope);
        return limit - Math.max(limit / MARGIN_DIVISOR, margin == null ? 0 : margin.amount);
    }

    QuotaGrants withMargins(Map<Long, Margin> next) {
        return new QuotaGrants(version, resets, next, byUid);
    }

    QuotaGrants with(long uid, Holding holding) {
        Map<Long, Holding> next = new HashMap<>(byUid);
        next.put(uid, holding);
        return new QuotaGrants(version, resets, margins, next);
    }

    QuotaGrants without(Set<Long> uids) {
        Map<Long, Holding> next = new HashMap<>(byUid);
        next.keySet().removeAll(uids);
        return new QuotaGrants(version, resets, margins, next);
    }

    /** The credit of the members that are not among these. */
    public long lost(QuotaAccount account, Set<Long> running) {
        return sum(account, (uid, _) -> !running.contains(uid));
    }

    /** The credit that nodes may still use for a key. One that has seen the key's threshold passed has reported all it used. */
    long open(QuotaAccount account, Set<Long> running, @Nullable Observation key) {
        return sum(
                account,
                (uid, grant) -> key == null
                        || !running.contains(uid)
                        || key.count < threshold(grant.scope, grant.limit)
                        || Objects.requireNonNull(byUid.get(uid)).seen < key.index);
    }

    private long sum(QuotaAccount account, BiPredicate<Long, Grant> counts) {
        long sum = 0;
        for (Map.Entry<Long, Holding> holding : byUid.entrySet()) {
            for (Grant grant : holding.getValue().grants) {
                if (grant.scope == account.scope && counts.test(holding.getKey(), grant)) {
                    // A region that is cut off goes on using all of its standing credit.
                    sum += hasMargin(account) ? grant.amount : grant.amountOf(account.limit);
                }
            }
        }
        return sum;
    }

    List<Long> expired(long nowMillis) {
        return byUid.entrySet().stream()
                .filter(holding -> !holding.getValue().grants.isEmpty()
                        && holding.getValue().grants.stream()
                                .allMatch(grant -> nowMillis > grant.endMillis + GRACE_MILLIS))
                .map(Map.Entry::getKey)
                .toList();
    }
}
