package io.weir.config.parse;

import io.weir.config.model.Concurrency;
import io.weir.config.model.EnumNames;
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
    private static final String NUMBER = "a whole number from 1 to " + Concurrency.MAX;
    private static final String IMPORTANCE = "critical, normal or low";
    private static final Duration MIN_WAIT = Duration.ofMillis(100);

    public static final PolicyKind<Concurrency.PerKey> KIND = PolicyKind.of(
                    "concurrency",
                    Concurrency.PerKey.class,
                    "a mapping such as { key: consumer, max: 20 }",
                    ConcurrencyReader::policy,
                    Rule.GUARDS,
                    Rule.ONLY_LIMITS)
            .needsConsumer(limit -> !limit.plans().isEmpty());

    private ConcurrencyReader() {}

    static Optional<Concurrency> ofUpstream(MappingReader limits) {
        Optional<Integer> max = limits.value(
                "concurrency",
                text -> text.equals("adaptive") ? Optional.of(Concurrency.ADAPTIVE) : number(text),
                "adaptive, or " + NUMBER);
        int queue =
                max.equals(Optional.of(Concurrency.ADAPTIVE)) ? Concurrency.AUTOMATIC_QUEUE : Concurrency.DEFAULT_QUEUE;
        Concurrency limit = withQueue(limits, new Concurrency(max.orElse(1), queue, Concurrency.DEFAULT_WAIT));
        for (String field : List.of("queue", "wait")) {
            if (limits.has(field) && !limits.has("concurrency") && !limits.has("endpoint-concurrency")) {
                limits.mistake(
                        field,
                        "has no effect without concurrency",
                        field + " only beside concurrency or endpoint-concurrency");
            }
        }
        return max.map(present -> limit);
    }

    static Optional<Concurrency> ofEndpoints(MappingReader limits) {
        return limits.value("endpoint-concurrency", ConcurrencyReader::number, NUMBER)
                .map(max ->
                        withQueue(limits, new Concurrency(max, Concurrency.DEFAULT_QUEUE, Concurrency.DEFAULT_WAIT)));
    }

    static Concurrency.PerKey policy(String name, MappingReader fields) {
        List<RequestKey> keys = RateLimitReader.keys(fields);
        Concurrency limit = limit(fields, new Concurrency(1, 0, Concurrency.DEFAULT_WAIT));
        Map<String, Concurrency> plans = plans(fields, "{ name: gold, max: 100 }", plan -> limit(plan, limit));
        fields.end();
        return new Concurrency.PerKey(name, keys, limit, plans);
    }

    static Optional<Importance> importance(MappingReader route) {
        return route.value("importance", ConcurrencyReader::importance, IMPORTANCE);
    }

    static Map<String, Importance> importanceOfPlans(MappingReader defaults) {
        return plans(
                defaults,
                "{ name: gold, importance: critical }",
                plan -> plan.required("importance", ConcurrencyReader::importance, IMPORTANCE, Importance.NORMAL));
    }

    private static Optional<Importance> importance(String text) {
        return ValueParsers.oneOf(Importance.values(), EnumNames::of, text);
    }

    private static Optional<Integer> number(String text) {
        return ValueParsers.integer(text, 1, Concurrency.MAX);
    }

    private static Concurrency limit(MappingReader fields, Concurrency inherited) {
        int max = fields.required("max", ConcurrencyReader::number, NUMBER, 1);
        return withQueue(fields, new Concurrency(max, inherited.queue(), inherited.maxWait()));
    }

    private static Concurrency withQueue(MappingReader fields, Concurrency defaults) {
        return new Concurrency(
                defaults.max(),
                fields.integer("queue", defaults.queue(), 0, Concurrency.MAX),
                fields.duration("wait", defaults.maxWait(), MIN_WAIT));
    }

    private static <T> Map<String, T> plans(MappingReader fields, String example, Function<MappingReader, T> read) {
        String expected = "a mapping such as " + example;
        Map<String, T> plans = new LinkedHashMap<>();
        fields.items("plans", expected, (item, at) -> {
            MappingReader plan = fields.item(item, at, expected);
            String name = plan.required("name", ValueParsers::name, "a plan of consumers", "");
            if (plans.put(name, read.apply(plan)) != null) {
                plan.mistake("name", "appears twice", "each plan once");
            }
            plan.end();
            return name;
        });
        return Collections.unmodifiableMap(plans);
    }
}
