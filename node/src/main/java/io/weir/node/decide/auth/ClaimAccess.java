package io.weir.node.decide.auth;

import io.weir.config.model.AccessRule;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Requires a claim, by name or nested path, to equal or contain the value. Numbers and booleans compare as text.
 * Unknown if the claim is missing or not a simple value.
 */
final class ClaimAccess implements Access {
    private final String name;
    private final String[] way;
    private final String value;

    ClaimAccess(AccessRule.Claim rule) {
        name = rule.name();
        way = rule.name().split("\\.", -1);
        value = rule.value();
    }

    @Override
    public Truth ask(Subject subject) {
        Object claim = subject.claim(name);
        return compare(claim == null && way.length > 1 ? atTheEnd(subject) : claim);
    }

    private @Nullable Object atTheEnd(Subject subject) {
        Object found = subject.claim(way[0]);
        for (int i = 1; i < way.length; i++) {
            found = found instanceof Map<?, ?> map ? map.get(way[i]) : null;
        }
        return found;
    }

    private Truth compare(@Nullable Object claim) {
        if (claim instanceof Collection<?> list) {
            Truth truth = Truth.NO;
            for (Object item : list) {
                truth = truth.or(compareItem(item));
            }
            return truth;
        }
        return compareItem(claim);
    }

    private Truth compareItem(@Nullable Object item) {
        return isValue(item) ? Truth.of(value.equals(String.valueOf(item))) : Truth.UNKNOWN;
    }

    private static boolean isValue(@Nullable Object claim) {
        return claim instanceof String || claim instanceof Number || claim instanceof Boolean;
    }
}
