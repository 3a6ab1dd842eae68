package io.weir.node.budget;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The prices of a million tokens in one tier, in millionths. Immutable.
 *
 * @param longContext the prices of all tokens of a request that has more input than the key
 */
record Tariff(Map<TokenKind, Long> rates, NavigableMap<Long, Map<TokenKind, Long>> longContext) {
    static final Tariff NONE = new Tariff(Map.of(), Collections.emptyNavigableMap());

    /** In millionths for one token. */
    BigDecimal rate(TokenKind kind, long inputTokens) {
        Map.Entry<Long, Map<TokenKind, Long>> raised = longContext.lowerEntry(inputTokens);
        Map<TokenKind, Long> own = raised == null ? rates : raised.getValue();
        Long rate = own.getOrDefault(kind, rates.get(kind));
        return BigDecimal.valueOf(rate == null ? own.getOrDefault(kind.plain(), 0L) : rate, 6);
    }

    /** The highest rate of these kinds, for any request of up to this size. */
    BigDecimal highest(Set<TokenKind> kinds, long inputTokens) {
        BigDecimal highest = BigDecimal.ZERO;
        for (TokenKind kind : kinds) {
            highest = highest.max(rate(kind, 0));
            for (Long above = longContext.lowerKey(inputTokens); above != null; above = longContext.lowerKey(above)) {
                highest = highest.max(rate(kind, above + 1));
            }
        }
        return highest;
    }

    /** This tier with what it leaves out: the standard prices of audio and images, and a rise for long contexts in the standard's proportion. */
    Tariff completedBy(Tariff standard) {
        Map<TokenKind, Long> all = new HashMap<>(standard.rates);
        all.putAll(rates);
        NavigableMap<Long, Map<TokenKind, Long>> raised = new TreeMap<>(longContext);
        if (raised.isEmpty()) {
            standard.longContext.forEach((above, higher) -> raised.put(above, inProportion(higher, standard.rates)));
        }
        return new Tariff(Map.copyOf(all), Collections.unmodifiableNavigableMap(raised));
    }

    private Map<TokenKind, Long> inProportion(Map<TokenKind, Long> higher, Map<TokenKind, Long> lower) {
        Map<TokenKind, Long> raised = new HashMap<>();
        rates.forEach((kind, rate) -> {
            long before = lower.getOrDefault(kind, 0L);
            long after = higher.getOrDefault(kind, before);
            raised.put(kind, before == 0 ? Math.max(rate, after) : (long) Math.ceil((double) rate * after / before));
        });
        return Map.copyOf(raised);
    }
}
