package io.weir.node.limits;

import com.github.benmanes.caffeine.cache.Interner;
import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.LimitSpec;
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

    /** Host and port of a unique address. */
    static String hostPort(String uniqueAddress) {
        return uniqueAddress.replaceFirst("^.*@", "").replaceFirst("#.*$", "").replaceFirst(",.*$", "");
    }
}
