package io.weir.node.budget;

import io.weir.node.models.ByName;
import io.weir.node.models.ModelApi;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a model costs. Amounts are in millionths. Immutable.
 *
 * @param standard without rates if the model is not billed by tokens
 * @param tiers and {@code factors} are by a word that the response has as its tier, speed or region
 * @param factors in millionths
 * @param fees the price of one unit, by the field of the usage that counts it
 */
record Price(
        Tariff standard,
        Map<String, Tariff> tiers,
        Map<String, Long> factors,
        Map<String, Long> fees,
        Units units,
        Limits limits) {
    /** More tokens of one kind are not counted. */
    static final long MAX_TOKENS = 1_000_000_000;

    /** No sum of a few requests overflows. */
    private static final BigDecimal MAX_AMOUNT = BigDecimal.TEN.pow(17);

    /** @param perImage by quality and size, such as {@code hd/1024x1024} */
    record Units(
            Optional<Long> perRequest,
            ByName<Long> perImage,
            Optional<Long> perMillionCharacters,
            Optional<Long> perMinute) {}

    /**
     * @param maxInput the most input tokens that the model accepts; 0 if that is not known
     * @param ofPattern the price is for several models, whose contexts may be larger than {@code maxInput}
     * @param maxOutput the limit that is written into requests without one; 0 for none
     * @param onlyMaxTokens the server does not know {@code max_completion_tokens}
     */
    record Limits(long maxInput, boolean ofPattern, long maxOutput, boolean onlyMaxTokens) {}

    boolean has(TokenKind kind) {
        return standard.rates().containsKey(kind);
    }

    boolean knows(String tier) {
        return tiers.containsKey(tier) || factors.containsKey(tier);
    }

    /** The words that a response can have for a tier. OpenAI answers {@code fast} with {@code priority}; Anthropic's is a speed. */
    List<String> servedAs(ModelApi api, String tier) {
        List<String> synonyms = List.of("fast", "priority");
        return api != ModelApi.MESSAGES && synonyms.contains(tier) ? synonyms : List.of(tier);
    }

    /** The tier, or else another word for it that has a price. */
    String wordFor(ModelApi api, String tier) {
        return tier.isEmpty() || knows(tier)
                ? tier
                : servedAs(api, tier).stream().filter(this::knows).findFirst().orElse(tier);
    }

    /** The first of the tiers that has its own prices decides. */
    Tariff tariff(Collection<String> words) {
        for (String word : words) {
            Tariff own = tiers.get(word);
            if (own != null) {
                return own;
            }
        }
        return standard;
    }

    BigDecimal factor(Collection<String> words) {
        BigDecimal product = BigDecimal.ONE;
        for (String word : words) {
            Long factor = factors.get(word);
            product = factor == null ? product : product.multiply(BigDecimal.valueOf(factor, 6));
        }
        return product;
    }

    /** Empty if it has no price for time. */
    Optional<BigDecimal> ofSeconds(BigDecimal seconds) {
        return units.perMinute.map(price ->
                seconds.multiply(BigDecimal.valueOf(price)).divide(BigDecimal.valueOf(60), 0, RoundingMode.CEILING));
    }

    static long roundUp(BigDecimal millionths) {
        return millionths.min(MAX_AMOUNT).setScale(0, RoundingMode.CEILING).longValue();
    }
}
