package io.weir.node.limits;

import com.github.benmanes.caffeine.cache.Interner;
import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.protocol.cluster.LimitCarry;
import io.weir.protocol.cluster.LimitTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Converts between decision types and wire messages. */
final class LimitWire {
    private static final Interner<LimitSpec> LIMITS = Interner.newWeakInterner();

    private LimitWire() {}

    /** The limits of one message, each once; its items refer to them by index. */
    static final class Terms {
        private final List<LimitSpec> limits = new ArrayList<>();

        int index(LimitSpec limit) {
            int index = limits.indexOf(limit);
            if (index < 0) {
                limits.add(limit);
                return limits.size() - 1;
            }
            return index;
        }

        List<LimitTerms> list() {
            return limits.stream().map(LimitWire::terms).toList();
        }
    }

    static LimitTerms terms(LimitSpec limit) {
        return new LimitTerms(
                limit.name(),
                limit.ratePerSecond(),
                limit.burst(),
                limit.whenOwnerLost().name().toLowerCase(Locale.ROOT),
                limit.fraction());
    }

    /** Buckets keep the limit of the message that made them. */
    static LimitSpec shared(LimitSpec limit) {
        return LIMITS.intern(limit);
    }

    static LimitSpec limit(LimitTerms terms) {
        return shared(new LimitSpec(
                terms.name(),
                terms.ratePerSecond(),
                terms.burst(),
                WhenOwnerLost.valueOf(terms.whenOwnerLost().toUpperCase(Locale.ROOT)),
                terms.fraction()));
    }

    static List<LimitSpec> limits(List<LimitTerms> terms) {
        return terms.stream().map(LimitWire::limit).toList();
    }

    static LimitCarry carry(HandoverState carry) {
        Terms terms = new Terms();
        List<LimitCarry.Bucket> buckets = carry.buckets().stream()
                .map(bucket -> new LimitCarry.Bucket(
                        terms.index(bucket.key().limit()),
                        bucket.key().bytes(),
                        bucket.tokens(),
                        bucket.leases().stream()
                                .map(lease -> new LimitCarry.Lease(
                                        lease.leaseId(), lease.node(), lease.tokens(), lease.endsInNanos()))
                                .toList()))
                .toList();
        return new LimitCarry(
                carry.partition(),
                carry.incarnation(),
                silences(carry.timeline()),
                silences(carry.slowTimeline()),
                terms.list(),
                buckets,
                carry.debtors());
    }

    private static List<LimitCarry.Silence> silences(List<HandoverState.Aged> timeline) {
        return timeline.stream()
                .map(aged -> new LimitCarry.Silence(
                        aged.ageNanos(),
                        aged.silent().stream()
                                .map(silent -> new LimitCarry.Member(
                                        silent.member(), silent.members(), Math.max(1, silent.gainsForNanos())))
                                .toList()))
                .toList();
    }

    static HandoverState carry(LimitCarry carry) {
        List<LimitSpec> limits = limits(carry.terms());
        List<HandoverState.Carried> buckets = carry.buckets().stream()
                .map(bucket -> new HandoverState.Carried(
                        BucketKey.of(limits.get(bucket.terms()), bucket.key()),
                        bucket.tokens(),
                        bucket.leases().stream()
                                .map(lease -> new HandoverState.CarriedLease(
                                        lease.id(), lease.node(), lease.tokens(), lease.endsInNanos()))
                                .toList()))
                .toList();
        List<LimitCarry.Silence> slow = carry.slowSilences();
        return new HandoverState(
                carry.partition(),
                carry.incarnation(),
                timeline(carry.silences()),
                timeline(slow == null ? carry.silences() : slow),
                buckets,
                carry.debtors());
    }

    private static List<HandoverState.Aged> timeline(List<LimitCarry.Silence> silences) {
        return silences.stream()
                .map(silence -> new HandoverState.Aged(
                        silence.ageNanos(),
                        silence.members().stream()
                                .map(member -> new HandoverState.Silent(
                                        member.name(),
                                        member.told(),
                                        member.gainsNanos() == 0 ? HandoverState.LONG : member.gainsNanos()))
                                .toList()))
                .toList();
    }

    /** Host and port of a unique address. */
    static String hostPort(String uniqueAddress) {
        return uniqueAddress.replaceFirst("^.*@", "").replaceFirst("#.*$", "").replaceFirst(",.*$", "");
    }
}
