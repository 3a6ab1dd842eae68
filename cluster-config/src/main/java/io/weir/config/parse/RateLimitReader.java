package io.weir.config.parse;

import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.config.model.Reach;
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
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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
            .about("Limits the number of requests for each key, over all nodes.")
            .needsConsumer(limit -> !limit.plans().isEmpty());

    /** {@code admit} is the earlier word for {@code allow}. */
    private static final ValueType<Policy.WhenOwnerLost> WHEN_LOST = ValueType.of(
                    RateLimitReader::whenLost,
                    "share, deny or allow",
                    new Syntax.Words(List.of("share", "deny", "allow")),
                    new Syntax.Text("", "admit"))
            .spelledBy(EnumNames::of);

    private static final ValueType<Double> CREDIT = ValueType.of(
                    text -> Units.share(text).filter(share -> share >= 0.001 && share <= 0.1),
                    "a share from 0.1% to 10%, such as 3%",
                    new Syntax.Text("0.1% to 10%", "\\s*0*(?:10(?:\\.0+)?|[1-9](?:\\.\\d+)?|0\\.[1-9]\\d*)\\s*%\\s*"))
            .spelledBy(Units::share);

    private RateLimitReader() {}

    static Policy.RateLimit read(String name, MappingReader fields) {
        List<RequestKey> keys = keys(fields.about("The [key](reference/configuration.md#keys), or several. Each"
                + " value, or combination of values, has its own bucket."));
        Policy.Cost cost = cost(fields);
        Policy.Allowance allowance = allowance(fields, Policy.Allowance.of(0, 0), cost);
        Policy.WhenOwnerLost lost = fields.renamed("when-owner-lost", "on-owner-unavailable")
                .about("What a node does while it cannot reach the node that owns a key: it uses"
                        + " its own share of the limit, denies the requests, or allows them.")
                .valueOr("on-owner-unavailable", WHEN_LOST, Policy.WhenOwnerLost.SHARE);
        Map<String, Policy.Allowance> plans = plans(fields, allowance, cost);
        if (allowance.isUnlimited() && fields.flag("unlimited", false) && plans.isEmpty()) {
            fields.mistake("unlimited", "leaves the policy without a limit", "plans with limits");
        }
        boolean shadow = fields.about("With `shadow`, the policy counts, but denies and delays nothing and adds no"
                        + " headers. The metric `weir_limit_shadow_denials_total` shows what it would deny.")
                .valueOr("mode", ValueType.either("shadow", "enforce"), false);
        if (plans.values().stream().noneMatch(Policy.Allowance::hasRate)) {
            requireRateForScope(fields, allowance);
        }
        fields.reserved("window", "algorithm").elsewhere("calendar", "quota").end();
        return new Policy.RateLimit(name, keys, allowance, lost, plans, cost, shadow);
    }

    /** The field {@code key}. The caller says what it means. */
    public static List<RequestKey> keys(MappingReader fields) {
        List<RequestKey> keys = fields.oneOrMore("key", ValueTypes.KEY.expecting(ValueParsers.LIMIT_KEY));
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
        if (fields.about("What a request takes from the bucket and the quota. It must not"
                                + " exceed `burst`. A mapping takes the cost from the response.")
                        .json("cost")
                instanceof SyntaxNode.Mapping) {
            MappingReader cost = fields.child("cost", COST).orElseThrow();
            Optional<String> header = cost.about("The backend reports the"
                            + " [cost](reference/policies/rate-limit.md#costs-from-responses) in this"
                            + " header. Use either this or `response-json`.")
                    .value("response-header", ValueTypes.HEADER);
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
                fields.valueOr("cost", ValueType.integer(1, Policy.Cost.MAX).expecting(COST), 1),
                Optional.empty(),
                List.of(),
                List.of());
    }

    private static List<List<String>> pointers(MappingReader cost) {
        String field = "response-json";
        String expected = "a JSON pointer such as /usage/total_tokens";
        ValueType<String> pointer = ValueType.matching("JSON Pointer", POINTER, expected);
        if (!(cost.about("The cost is the number at this place in the response, or the sum of"
                                + " several. Of an inner list, the highest counts, as in `[[/a, /b], /c]`."
                                + " With `model-tokens`, it is the tokens that a model API reports.")
                        .tree(field)
                instanceof SyntaxNode.Sequence)) {
            return cost.value(
                            field,
                            pointer.also(new Syntax.Words(List.of(TOKENS)))
                                    .parsedBy(
                                            text -> text.equals(TOKENS) ? Optional.of(text) : pointer.apply(text),
                                            TOKENS + ", or " + expected))
                    .map(one -> List.of(List.of(one)))
                    .orElse(List.of());
        }
        return cost.items(field, expected, (item, at) -> {
            if (!(item instanceof SyntaxNode.Sequence inner) || inner.items().isEmpty()) {
                return cost.scalar(item, at, pointer).stream().toList();
            }
            return IntStream.range(0, inner.items().size())
                    .boxed()
                    .flatMap(i -> cost.scalar(inner.items().get(i), at.item(i), pointer).stream())
                    .toList();
        });
    }

    /** @param inherited has the rate or the quota that {@code fields} leave out */
    private static Policy.Allowance allowance(MappingReader fields, Policy.Allowance inherited, Policy.Cost cost) {
        Reach scope = scope(fields, inherited);
        if (!fields.about("These requests are not counted. It takes the place of `rate` and"
                        + " `quota`. On the policy itself, it leaves only the limits of `plans`.")
                .flag("unlimited", false)) {
            return limited(fields, inherited, cost, scope);
        }
        if (hasLimit(fields)) {
            fields.mistake("unlimited", "cannot be combined with rate, burst and quota", "a limit, or unlimited");
        }
        return new Policy.Allowance(0, 0, Optional.empty(), scope);
    }

    private static Reach scope(MappingReader fields, Policy.Allowance inherited) {
        return ReachReader.read(
                fields,
                "its own buckets, with the whole `rate`; a `quota` still counts over all regions",
                inherited.scope());
    }

    private static Policy.Allowance requireRateForScope(MappingReader fields, Policy.Allowance allowance) {
        if (fields.has("scope") && allowance.scope().isRegional() && !allowance.hasRate() && !fields.has("rate")) {
            fields.mistake(
                    "scope",
                    "applies only to a rate; quotas and budgets count over all regions",
                    "scope: region only beside rate");
        }
        return allowance;
    }

    /** Also makes all three known. */
    private static boolean hasLimit(MappingReader fields) {
        return !Stream.of("rate", "burst", "quota")
                .map(fields::json)
                .filter(Objects::nonNull)
                .toList()
                .isEmpty();
    }

    private static Policy.Allowance limited(
            MappingReader fields, Policy.Allowance inherited, Policy.Cost cost, Reach scope) {
        Optional<String> rate = fields.about(
                        "How fast a bucket fills, such as `100/s`. A policy needs `rate`, `quota` or both.")
                .value("rate", ValueType.of(text -> rate(text).map(_ -> text), RATE, ValueTypes.RATE_SYNTAX));
        Optional<Long> given = fields.about(
                        "The capacity of a bucket, and so the most requests that can pass at once.",
                        "the amount in `rate`: 100 for `100/m`")
                .value(
                        "burst",
                        ValueType.of(
                                RateLimitReader::burst,
                                "a whole number from 1 to " + MAX_BURST,
                                new Syntax.WholeNumber(1, MAX_BURST)));
        Optional<Policy.Quota> quota = fields.about(
                        "A number of requests for each calendar period, alone or beside `rate`.")
                .child("quota", QUOTA)
                .map(child -> quota(ReachReader.rejectFor("a quota", child), cost))
                .or(inherited::quota);
        if (!fields.has("rate") && (!fields.has("quota") || given.isPresent())) {
            fields.missing("rate", RATE);
        }
        if (rate.isEmpty()) {
            return new Policy.Allowance(inherited.ratePerSecond(), inherited.burst(), quota, scope);
        }
        double perSecond = rate(rate.get()).orElseThrow();
        double perPeriod = Double.parseDouble(rate.get().substring(0, rate.get().indexOf('/')));
        long burst = given.orElse(Math.min(MAX_BURST, (long) Math.ceil(perPeriod)));
        if (burst < cost.tokens()) {
            fields.mistake("burst", "is " + burst + ", less than the cost of one request", "at least " + cost.tokens());
        }
        return new Policy.Allowance(perSecond, burst, quota, scope);
    }

    /** The limits of an item of the top-level {@code plans}, which may have none. */
    static Policy.Allowance ofPlan(MappingReader fields) {
        Policy.Allowance none = Policy.Allowance.of(0, 0);
        Reach scope = scope(fields, none);
        return requireRateForScope(
                fields,
                hasLimit(fields)
                        ? limited(fields, none, Policy.Cost.ONE, scope)
                        : new Policy.Allowance(0, 0, Optional.empty(), scope));
    }

    private static Policy.Quota quota(MappingReader fields, Policy.Cost cost) {
        long min = cost.tokens();
        Policy.Quota quota = period(
                fields,
                fields.about("The number of requests in a period. In a policy, each counts with its `cost`.")
                        .required(
                                "requests",
                                ValueType.of(
                                        text -> requests(text, min),
                                        "a whole number from " + min + ", of up to 15 digits",
                                        new Syntax.Text("whole number", "[0-9]{1,15}")),
                                min));
        double credit = credit(fields, "0.1 %, for 30 s");
        fields.end();
        return new Policy.Quota(quota.requests(), quota.per(), quota.zone(), credit);
    }

    /** The field {@code credit}; 0 without it. */
    public static double credit(MappingReader fields, String byDefault) {
        return fields.about(
                        "The part that all nodes together hold as [credit](reference/credit.md). It determines how long"
                                + " a region serves while it is cut off, and what a crash costs.",
                        byDefault)
                .valueOr("credit", CREDIT, 0.0);
    }

    /** The fields {@code per} and {@code zone}. */
    public static Policy.Quota period(MappingReader fields, long requests) {
        return new Policy.Quota(
                requests,
                fields.about("The calendar period. Weeks start on Monday.", "required without `balance`")
                        .required("per", ValueType.oneOf(Policy.Quota.Per.values()), Policy.Quota.Per.MONTH),
                fields.about("The time zone at whose midnight periods start, such as `Europe/Zurich`.", "`UTC`")
                        .valueOr(
                                "zone",
                                ValueType.text(
                                        "time zone", RateLimitReader::zone, "a time zone such as Europe/Zurich or UTC"),
                                ZoneOffset.UTC),
                0);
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
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    private static Map<String, Policy.Allowance> plans(
            MappingReader fields, Policy.Allowance inherited, Policy.Cost cost) {
        Map<String, Policy.Allowance> plans = new LinkedHashMap<>();
        fields.about("Other limits for the consumers with a plan. An item that has only `rate`"
                        + " or only `quota` takes the other from the policy, and likewise `scope`. Its buckets and counts"
                        + " are separate, and `GET /v1/limits` lists them as `NAME/PLAN`.")
                .items("plans", PLAN, (item, at) -> {
                    MappingReader plan = MappingReader.of(fields.reading(), item, at, PLAN);
                    String name = plan.about("The plan of the consumers to whom this item applies.")
                            .required("name", ValueTypes.NAME.expecting("a plan of consumers"), "");
                    if (plans.put(name, requireRateForScope(plan, allowance(plan, inherited, cost))) != null) {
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
