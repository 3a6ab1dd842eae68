package io.weir.node.budget;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a usage costs at the prices of one budget. Pure.
 *
 * @param byModel that of the request first, and others that the provider has run for it
 * @param gaps what has no price, each as a clause with its remedy. The request then costs at least its reservation
 */
record Charge(Map<String, Line> byModel, Set<String> gaps) {
    /** Tiers that cost less than the standard. Without a price they cost as much. */
    private static final Set<String> CHEAPER = Set.of("flex", "batch");

    /** @param cost in millionths, not rounded */
    record Line(long inputTokens, long cachedTokens, long outputTokens, BigDecimal cost) {
        static Line of(BigDecimal cost) {
            return new Line(0, 0, 0, cost);
        }

        Line plus(Line other) {
            return new Line(
                    inputTokens + other.inputTokens,
                    cachedTokens + other.cachedTokens,
                    outputTokens + other.outputTokens,
                    cost.add(other.cost));
        }
    }

    static Charge fixed(String subject, long amount) {
        return new Charge(Map.of(subject, Line.of(BigDecimal.valueOf(amount))), Set.of());
    }

    /** @param price that of {@code model} in {@code terms} */
    static Charge of(Usage usage, String model, Price price, BudgetPolicy terms) {
        Map<String, Line> lines = new LinkedHashMap<>();
        Set<String> gaps = new TreeSet<>();
        lines.put(model, Line.of(besideTokens(usage, price, terms, gaps)));
        usage.tiers().forEach((field, tier) -> {
            if (!price.knows(tier)
                    && !CHEAPER.contains(tier)
                    && !terms.freeUsage().contains(field)) {
                gaps.add(field + " \"" + tier + "\" has no price; add it to tiers or factors");
            }
        });
        TokenKind missing = usage.missing();
        if (missing != null && price.standard().rate(missing, 0).signum() > 0) {
            gaps.add("the usage has no count of the " + missing.field() + "; make the provider report it");
        }
        for (Usage.Step step : usage.steps()) {
            boolean ofOther = step.isOther() && !step.model().isEmpty();
            Price own = ofOther ? terms.priceOf(step.model()) : price;
            if (own == null) {
                gaps.add("the provider has also run the model " + step.model()
                        + ", which has no price; add it to prices");
            }
            Line line = ofTokens(step, own == null ? price : own, usage.tiers().values(), gaps);
            lines.merge(ofOther ? step.model() : model, line, Line::plus);
        }
        return new Charge(lines, gaps);
    }

    private static BigDecimal besideTokens(Usage usage, Price price, BudgetPolicy terms, Set<String> gaps) {
        BigDecimal cost = BigDecimal.valueOf(price.units().perRequest().orElse(0L));
        if (usage.seconds().signum() > 0) {
            Optional<BigDecimal> ofTime = price.ofSeconds(usage.seconds());
            cost = cost.add(ofTime.orElse(BigDecimal.ZERO));
            if (ofTime.isEmpty() && usage.sum(_ -> true) == 0) {
                gaps.add("seconds have no price; set per-minute");
            }
        }
        for (Map.Entry<String, BigDecimal> count : usage.others().entrySet()) {
            Long fee = price.fees().get(count.getKey());
            if (fee != null) {
                cost = cost.add(count.getValue().multiply(BigDecimal.valueOf(fee)));
            } else if (!terms.freeUsage().contains(count.getKey())) {
                gaps.add("the usage has the unknown field " + count.getKey() + "; add it to fees or free-usage");
            }
        }
        return cost;
    }

    private static Line ofTokens(Usage.Step step, Price price, Collection<String> tiers, Set<String> gaps) {
        Tariff tariff = price.tariff(tiers);
        long input = step.sum(TokenKind::isInput);
        BigDecimal cost = BigDecimal.ZERO;
        for (Map.Entry<TokenKind, Long> count : step.tokens().entrySet()) {
            TokenKind kind = count.getKey();
            if (count.getValue() == 0) {
                continue;
            }
            if (count.getValue() > 0 && !price.has(kind.needsOwnPrice() ? kind : kind.plain())) {
                gaps.add("the usage has tokens without a price; set " + kind.field());
            }
            cost = cost.add(tariff.rate(kind, input).multiply(BigDecimal.valueOf(count.getValue())));
        }
        return new Line(
                input,
                step.sum(TokenKind.CACHED_INPUT::equals),
                step.sum(kind -> !kind.isInput()),
                cost.multiply(price.factor(tiers)));
    }

    /** In millionths. Each line is rounded up. */
    long amount() {
        long amount = 0;
        for (Line line : byModel.values()) {
            amount += Price.roundUp(line.cost);
        }
        return amount;
    }

    /** The rest is charged for the request's model. */
    Charge atLeast(long minimum) {
        Map<String, Line> raised = new LinkedHashMap<>(byModel);
        raised.merge(
                byModel.keySet().iterator().next(),
                Line.of(BigDecimal.valueOf(Math.max(0, minimum - amount()))),
                Line::plus);
        return new Charge(raised, gaps);
    }
}
