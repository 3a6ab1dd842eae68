package io.weir.config.parse;

import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.parse.PolicyKind.Rule;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@code rate-limit} of a policy. */
public final class RateLimitReader {
    private static final String RATE = "a rate such as 100/s, 10/m or 5000/h";
    private static final String PLAN = "a mapping such as { name: gold, rate: 1000/s }";
    private static final String QUOTA = "a mapping such as { requests: 1000000, per: month }";
    private static final String COST = "a whole number from 1 to " + Policy.Cost.MAX
            + ", { response-header: X-Cost } or { response-json: /usage/total_tokens }";
    private static final Pattern POINTER = Pattern.compile("(/([^/~\"\\\\\\p{Cntrl}]|~[01]){1,200}){1,16}");
    private static final String TOKENS = "model-tokens";
    private static final double FASTEST = 1e9;
    private static final long MAX_BURST = 1_000_000_000;

    public static final PolicyKind<Policy.RateLimit> KIND = PolicyKind.of(
                    "rate-limit",
                    Policy.RateLimit.class,
                    "a mapping such as { key: address, rate: 100/s }",
                    RateLimitReader::read,
                    Rule.GUARDS,
                    Rule.ONLY_LIMITS)
            .needsConsumer(limit -> !limit.plans().isEmpty());

    private RateLimitReader() {}

    static Policy.RateLimit read(String name, MappingReader fields) {
        List<RequestKey> keys = keys(fields);
        Policy.Cost cost = cost(fields);
        Policy.Allowance allowance = allowance(fields, Policy.Allowance.of(0, 0), cost);
        Policy.WhenOwnerLost lost = fields.renamed("when-owner-lost", "on-owner-unavailable")
                .value("on-owner-unavailable", RateLimitReader::whenLost, "share, deny or allow")
                .orElse(Policy.WhenOwnerLost.SHARE);
        Map<String, Policy.Allowance> plans = plans(fields, allowance, cost);
        if (allowance.isUnlimited() && fields.flag("unlimited", false) && plans.isEmpty()) {
            fields.mistake("unlimited", "leaves the policy without a limit", "plans with limits");
        }
        boolean shadow = fields.value("mode", ValueParsers.either("shadow", "enforce"), "enforce or shadow")
                .orElse(false);
        fields.reserved("window", "algorithm").elsewhere("calendar", "quota").end();
        return new Policy.RateLimit(name, keys, allowance, lost, plans, cost, shadow);
    }

    /** The field {@code key}. */
    public static List<RequestKey> keys(MappingReader fields) {
        List<RequestKey> keys = fields.oneOrMore("key", ValueParsers.LIMIT_KEY, ValueParsers::requestKey);
        if (!fields.has("key")
                || fields.json("key") instanceof SyntaxNode.Sequence list
                        && list.items().isEmpty()) {
            fields.missing("key", ValueParsers.LIMIT_KEY);
        } else if (Set.copyOf(keys).size() < keys.size()) {
            fields.mistake("key", "has a part twice", "each part once");
        }
        return keys.isEmpty() ? List.of(RequestKey.ROUTE) : keys;
    }

    private static Policy.Cost cost(MappingReader fields) {
        if (fields.json("cost") instanceof SyntaxNode.Mapping) {
            MappingReader cost = fields.child("cost", COST).orElseThrow();
            Optional<String> header = cost.value("response-header", ValueParsers::headerName, ValueParsers.FIELD);
            List<List<String>> pointers = pointers(cost);
            if (cost.has("response-header") == cost.has("response-json") || cost.isEmptyList("response-json")) {
                cost.mistakes().add(cost.place(), "needs one of response-header and response-json", "exactly one");
            }
            cost.end();
            return pointers.equals(List.of(List.of(TOKENS)))
                    ? Policy.Cost.MODEL_TOKENS
                    : new Policy.Cost(1, header, pointers.stream().distinct().toList(), List.of());
        }
        return new Policy.Cost(
                fields.value("cost", text -> ValueParsers.integer(text, 1, Policy.Cost.MAX), COST)
                        .orElse(1),
                Optional.empty(),
                List.of(),
                List.of());
    }

    private static List<List<String>> pointers(MappingReader cost) {
        String field = "response-json";
        String expected = "a JSON pointer such as /usage/total_tokens";
        Function<String, Optional<String>> pointer = text -> ValueParsers.matching(POINTER, text);
        if (!(cost.tree(field) instanceof SyntaxNode.Sequence list)) {
            return cost.value(
                            field,
                            text -> text.equals(TOKENS) ? Optional.of(text) : pointer.apply(text),
                            TOKENS + ", or " + expected)
                    .map(one -> List.of(List.of(one)))
                    .orElse(List.of());
        }
        if (list.items().stream().noneMatch(SyntaxNode.Sequence.class::isInstance)) {
            return cost.words(field, expected, pointer).stream().map(List::of).toList();
        }
        return cost.items(field, expected, (item, at) -> {
            List<SyntaxNode> alternatives = item instanceof SyntaxNode.Sequence inner ? inner.items() : List.of(item);
            List<String> valid = alternatives.stream()
                    .flatMap(one -> pointer.apply(SyntaxNodes.text(one)).stream())
                    .toList();
            if (valid.isEmpty() || valid.size() < alternatives.size()) {
                cost.mistakes()
                        .add(new ConfigLocation(item.at(), at), "is not a JSON pointer or a list of them", expected);
            }
            return valid;
        });
    }

    /** @param inherited has the rate or the quota that {@code fields} leave out */
    private static Policy.Allowance allowance(MappingReader fields, Policy.Allowance inherited, Policy.Cost cost) {
        if (!fields.flag("unlimited", false)) {
            return limited(fields, inherited, cost);
        }
        if (hasLimit(fields)) {
            fields.mistake("unlimited", "cannot be combined with rate, burst and quota", "a limit, or unlimited");
        }
        return Policy.Allowance.of(0, 0);
    }

    /** Also makes all three known. */
    private static boolean hasLimit(MappingReader fields) {
        return !Stream.of("rate", "burst", "quota")
                .map(fields::json)
                .filter(Objects::nonNull)
                .toList()
                .isEmpty();
    }

    private static Policy.Allowance limited(MappingReader fields, Policy.Allowance inherited, Policy.Cost cost) {
        Optional<String> rate = fields.value("rate", text -> rate(text).map(valid -> text), RATE);
        Optional<Long> given = fields.value("burst", RateLimitReader::burst, "a whole number from 1 to " + MAX_BURST);
        Optional<Policy.Quota> quota =
                fields.child("quota", QUOTA).map(child -> quota(child, cost)).or(inherited::quota);
        if (!fields.has("rate") && (!fields.has("quota") || given.isPresent())) {
            fields.missing("rate", RATE);
        }
        if (rate.isEmpty()) {
            return new Policy.Allowance(inherited.ratePerSecond(), inherited.burst(), quota);
        }
        double perSecond = rate(rate.get()).orElseThrow();
        double perPeriod = Double.parseDouble(rate.get().substring(0, rate.get().indexOf('/')));
        long burst = given.orElse(Math.min(MAX_BURST, (long) Math.ceil(perPeriod)));
        if (burst < cost.tokens()) {
            fields.mistake("burst", "is " + burst + ", less than the cost of one request", "at least " + cost.tokens());
        }
        return new Policy.Allowance(perSecond, burst, quota);
    }

    /** The limits of an item of the top-level {@code plans}, which may have none. */
    static Policy.Allowance ofPlan(MappingReader fields) {
        Policy.Allowance none = Policy.Allowance.of(0, 0);
        return hasLimit(fields) ? limited(fields, none, Policy.Cost.ONE) : none;
    }

    private static Policy.Quota quota(MappingReader fields, Policy.Cost cost) {
        long min = cost.tokens();
        Policy.Quota quota = period(
                fields,
                fields.required(
                        "requests",
                        text -> requests(text, min),
                        "a whole number from " + min + ", of up to 15 digits",
                        min));
        fields.end();
        return quota;
    }

    /** The fields {@code per} and {@code zone}. */
    public static Policy.Quota period(MappingReader fields, long requests) {
        return new Policy.Quota(
                requests,
                fields.required(
                        "per",
                        text -> ValueParsers.oneOf(Policy.Quota.Per.values(), EnumNames::of, text),
                        "minute, hour, day, week, month or year",
                        Policy.Quota.Per.MONTH),
                fields.value("zone", RateLimitReader::zone, "a time zone such as Europe/Zurich or UTC")
                        .orElse(ZoneOffset.UTC));
    }

    private static Optional<Long> requests(String text, long min) {
        return Optional.of(text)
                .filter(digits -> digits.matches("[0-9]{1,15}"))
                .map(Long::valueOf)
                .filter(number -> number >= min);
    }

    private static Optional<ZoneId> zone(String text) {
        try {
            return Optional.of(ZoneId.of(text));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Map<String, Policy.Allowance> plans(
            MappingReader fields, Policy.Allowance inherited, Policy.Cost cost) {
        Map<String, Policy.Allowance> plans = new LinkedHashMap<>();
        fields.items("plans", PLAN, (item, at) -> {
            MappingReader plan = MappingReader.of(fields.reading(), item, at, PLAN);
            String name = plan.required("name", ValueParsers::name, "a plan of consumers", "");
            if (plans.put(name, allowance(plan, inherited, cost)) != null) {
                plan.mistake("name", "appears twice", "each plan once");
            }
            plan.end();
            return name;
        });
        return plans;
    }

    private static Optional<Double> rate(String text) {
        return ValueParsers.rate(text, FASTEST);
    }

    private static Optional<Long> burst(String text) {
        return ValueParsers.integer(text, 1, (int) MAX_BURST).map(Integer::longValue);
    }

    private static Optional<Policy.WhenOwnerLost> whenLost(String text) {
        return ValueParsers.oneOf(Policy.WhenOwnerLost.values(), EnumNames::of, text.equals("allow") ? "admit" : text);
    }
}
