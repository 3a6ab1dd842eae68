package io.weir.config.parse;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Importance;
import io.weir.config.model.RequestKey;
import io.weir.config.parse.PolicyKind.Rule;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads concurrency limits of upstreams and policies, and {@code importance}. */
public final class ConcurrencyReader {
    private static final ValueType<Integer> NUMBER = ValueType.integer(1, Concurrency.MAX);
    private static final ValueType<Importance> IMPORTANCE = ValueType.oneOf(Importance.values());
    private static final Duration MIN_WAIT = Duration.ofMillis(100);

    public static final PolicyKind<Concurrency.PerKey> KIND = PolicyKind.of(
                    "concurrency",
                    Concurrency.PerKey.class,
                    "a mapping such as { key: consumer, max: 20 }",
                    ConcurrencyReader::policy,
                    Rule.GUARDS,
                    Rule.ONLY_LIMITS)
            .about("Limits the requests in flight for each key, over all nodes.")
            .needsConsumer(limit -> !limit.plans().isEmpty());

    private ConcurrencyReader() {}

    static Optional<Concurrency> ofUpstream(MappingReader limits) {
        Optional<Integer> max = limits.about(
                        "The most requests that may be in flight to all endpoints together, over all"
                                + " nodes. With `adaptive`, Weir [finds the"
                                + " limit](reference/concurrency.md#adaptive-limits) itself. It is not available for"
                                + " TCP listeners or with `hedge`.")
                .value(
                        "concurrency",
                        ValueType.of(
                                text -> text.equals("adaptive")
                                        ? Optional.of(Concurrency.ADAPTIVE)
                                        : NUMBER.apply(text),
                                "adaptive, or " + NUMBER.expected(),
                                new Syntax.WholeNumber(1, Concurrency.MAX),
                                new Syntax.Words(List.of("adaptive"))));
        int queue =
                max.equals(Optional.of(Concurrency.ADAPTIVE)) ? Concurrency.AUTOMATIC_QUEUE : Concurrency.DEFAULT_QUEUE;
        Concurrency limit = withQueue(limits, new Concurrency(max.orElse(1), queue, Concurrency.DEFAULT_WAIT));
        for (String field : List.of("queue", "wait", "scope")) {
            if (limits.has(field) && !limits.has("concurrency") && !limits.has("endpoint-concurrency")) {
                limits.mistake(
                        field,
                        "has no effect without concurrency",
                        field + " only beside concurrency or endpoint-concurrency");
            }
        }
        return max.map(_ -> limit);
    }

    static Optional<Concurrency> ofEndpoints(MappingReader limits) {
        return limits.about("The most requests that may be in flight to [each"
                        + " endpoint](reference/concurrency.md#a-limit-for-each-endpoint),"
                        + " over all nodes. It is not available for TCP listeners or with `hedge`.")
                .value("endpoint-concurrency", NUMBER)
                .map(max ->
                        withQueue(limits, new Concurrency(max, Concurrency.DEFAULT_QUEUE, Concurrency.DEFAULT_WAIT)));
    }

    static Concurrency.PerKey policy(String name, MappingReader fields) {
        List<RequestKey> keys = RateLimitReader.keys(
                fields.about("The [key](reference/configuration.md#keys), or several. Each value, or"
                        + " combination of values, has its own limit. Requests without the key share one."));
        Concurrency limit = limit(fields, new Concurrency(1, 0, Concurrency.DEFAULT_WAIT));
        Map<String, Concurrency> plans = plans(
                fields.about("Other limits for the consumers with a plan. An item"
                        + " without `queue`, `wait` or `scope` has those of the policy."),
                "{ name: gold, max: 100 }",
                plan -> limit(plan, limit));
        fields.end();
        return new Concurrency.PerKey(name, keys, limit, plans);
    }

    static Optional<Importance> importance(MappingReader route) {
        return route.about(
                        "Under overload, the least important requests [wait longest and"
                                + " are rejected first](reference/concurrency.md#the-queue).",
                        "that of the consumer's plan, or `normal`")
                .value("importance", IMPORTANCE);
    }

    static Map<String, Importance> importanceOfPlans(MappingReader defaults) {
        return plans(
                defaults.about("Settings for the consumers with a plan."),
                "{ name: gold, importance: critical }",
                plan -> plan.about("The [importance](reference/concurrency.md#the-queue) of these"
                                + " consumers' requests on routes that have none of their own.")
                        .required("importance", IMPORTANCE, Importance.NORMAL));
    }

    private static Concurrency limit(MappingReader fields, Concurrency inherited) {
        int max = fields.about("The most requests of one key that may be in flight, over all nodes.")
                .required("max", NUMBER, 1);
        return withQueue(fields, new Concurrency(max, inherited.queue(), inherited.maxWait(), inherited.scope()));
    }

    private static Concurrency withQueue(MappingReader fields, Concurrency defaults) {
        return new Concurrency(
                defaults.max(),
                fields.about("How many further requests may wait for a slot, on all nodes together. An [adaptive"
                                + " limit](reference/concurrency.md#adaptive-limits) has a default of its own.")
                        .integer("queue", defaults.queue(), 0, Concurrency.MAX),
                fields.about("How long a request may wait for a slot."
                                + " `timeouts.total` and `grpc-timeout` also apply.")
                        .duration("wait", defaults.maxWait(), MIN_WAIT),
                ReachReader.read(fields, "the whole concurrency limit and its own queue", defaults.scope()));
    }

    private static <T> Map<String, T> plans(MappingReader fields, String example, Function<MappingReader, T> read) {
        String expected = "a mapping such as " + example;
        Map<String, T> plans = new LinkedHashMap<>();
        fields.items("plans", expected, (item, at) -> {
            MappingReader plan = fields.item(item, at, expected);
            String name = plan.about("The plan of the consumers to whom this item applies.")
                    .required("name", ValueTypes.NAME.expecting("a plan of consumers"), "");
            if (plans.put(name, read.apply(plan)) != null) {
                plan.mistake("name", "appears twice", "each plan once");
            }
            plan.end();
            return name;
        });
        return Collections.unmodifiableMap(plans);
    }
}
