package io.weir.config.parse;

import io.weir.config.model.Alert;
import io.weir.config.model.Alert.Scope;
import io.weir.config.model.Alert.Signal;
import io.weir.config.model.Api;
import io.weir.config.model.Certificate;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import io.weir.protocol.http.value.Unicode;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the {@code when} of an alert. */
final class AlertConditionReader {
    private static final String EXPECTED =
            "a condition such as \"errors(orders) > 5% for 2m\" or \"p99(orders) > 300ms over 5m for 2m\"";
    private static final int MAX_LENGTH = 200;
    private static final String NUMBER = "\\d{1,12}(\\.\\d{1,6})?";
    private static final Pattern FORM =
            Pattern.compile("(?<signal>[\\w-]+) ?\\( ?(?<subject>[^ ,()\\p{C}]*) ?(?:, ?(?<objective>[^ ,()]+) ?)?\\)"
                    + " ?(?<operator>[<>]=?) ?(?<value>[^ %]+(?: ?%)?)"
                    + "(?: over (?<over>\\S+))?(?: for (?<for>\\S+))?");

    private final MappingReader fields;
    private final ConfigLists lists;

    private AlertConditionReader(MappingReader fields, ConfigLists lists) {
        this.fields = fields;
        this.lists = lists;
    }

    static Optional<Alert.Condition> read(MappingReader fields, ConfigLists lists) {
        String text = fields.about("The [condition](reference/alerts.md#conditions) under which the"
                        + " alert fires, such as `errors(orders) > 5% for 2m`.")
                .required(
                        "when",
                        ValueType.text(
                                "condition",
                                written -> Optional.of(written.strip().replaceAll("\\s+", " "))
                                        .filter(line -> line.length() <= MAX_LENGTH
                                                && FORM.matcher(line).matches()),
                                EXPECTED),
                        "");
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        Optional<Signal> signal = ValueParsers.oneOf(Signal.values(), EnumNames::of, parts.group("signal"));
        if (signal.isEmpty()) {
            fields.mistake(
                    "when",
                    "has the unknown signal \"" + parts.group("signal") + "\"",
                    "one of " + Stream.of(Signal.values()).map(EnumNames::of).collect(Collectors.joining(", ")));
        }
        return signal.map(known -> new AlertConditionReader(fields, lists).condition(known, parts));
    }

    private Alert.Condition condition(Signal signal, Matcher parts) {
        String written = parts.group("subject").equals("*") ? "" : parts.group("subject");
        String subject = Unicode.normalize(written.substring(written.indexOf(':') + 1));
        return new Alert.Condition(
                parts.group(),
                signal,
                written.isEmpty() ? Scope.ALL : scope(signal, written, subject),
                subject,
                allowedPercent(signal, parts.group("objective")),
                threshold(signal, parts.group("operator"), parts.group("value").replace(" ", "")),
                window(signal, parts.group("over")),
                parts.group("for") == null
                        ? Duration.ZERO
                        : duration("for", parts.group("for"), Duration.ZERO, Duration.ofDays(7)));
    }

    private Scope scope(Signal signal, String written, String subject) {
        if (signal == Signal.STORAGE) {
            fields.mistake("when", "storage takes no name", "storage(*)");
            return Scope.ALL;
        }
        List<Scope> possible = switch (signal) {
            case LIMITED -> List.of(Scope.POLICY);
            case UNHEALTHY -> List.of(Scope.UPSTREAM);
            case EXPIRY -> List.of(Scope.CERTIFICATE);
            case SPEND, TOKENS -> List.of(Scope.CONSUMER, Scope.MODEL);
            default -> List.of(Scope.API, Scope.ROUTE, Scope.UPSTREAM, Scope.CONSUMER);
        };
        for (Scope scope : possible) {
            boolean named = written.startsWith(EnumNames.of(scope) + ":");
            // Models, and consumers from tokens, are not declared.
            if (named && (scope == Scope.CONSUMER || scope == Scope.MODEL) && !subject.isEmpty()) {
                return scope;
            }
            if ((named || !written.contains(":")) && names(scope).anyMatch(subject::equals)) {
                return scope;
            }
        }
        String kinds = signal == Signal.LIMITED
                ? (subject.contains("/") ? "plan of a rate-limit policy" : "rate-limit policy")
                : possible.stream().map(EnumNames::of).collect(Collectors.joining(" or "));
        fields.mistake(
                "when",
                "there is no " + kinds + " \"" + written + "\""
                        + Suggestion.didYouMean(
                                subject, possible.stream().flatMap(this::names).collect(Collectors.toSet())),
                possible.contains(Scope.MODEL)
                        ? "consumer:NAME, model:NAME, or * for all"
                        : "a declared name, or * for all");
        return Scope.ALL;
    }

    private Stream<String> names(Scope scope) {
        return switch (scope) {
            case ALL, MODEL -> Stream.empty();
            case API -> lists.apis.items.stream().map(Api::name);
            case ROUTE ->
                Stream.concat(
                        lists.routes.items.stream().map(Route::name),
                        lists.apis.items.stream()
                                .flatMap(api ->
                                        api.versions().stream().map(version -> api.name() + "/" + version.name())));
            case UPSTREAM -> lists.upstreams.items.stream().map(Upstream::name);
            case CONSUMER -> lists.consumers.items.stream().map(consumer -> consumer.name());
            case POLICY ->
                lists.policies.items.stream()
                        .filter(Policy.RateLimit.class::isInstance)
                        .map(Policy.RateLimit.class::cast)
                        .flatMap(Policy.RateLimit::withPlanLimits)
                        .map(Policy::name);
            case CERTIFICATE -> lists.certificates.items.stream().map(Certificate::name);
        };
    }

    private double allowedPercent(Signal signal, @Nullable String objective) {
        if (signal != Signal.BURN && signal != Signal.BUDGET) {
            if (objective != null) {
                fields.mistake("when", "has a second argument", "one name; only burn and budget take an objective");
            }
            return 0;
        }
        if (objective == null || !objective.matches("[1-9]\\d?(\\.\\d{1,6})?%")) {
            fields.mistake(
                    "when",
                    "has no valid objective",
                    "a percentage below 100%, as in " + EnumNames.of(signal) + "(orders, 99.9%)");
            return 0;
        }
        return BigDecimal.valueOf(100)
                .subtract(new BigDecimal(objective.replace("%", "")))
                .doubleValue();
    }

    private Alert.Threshold threshold(Signal signal, String operator, String text) {
        double value = switch (signal) {
            case P50, P90, P95, P99, EXPIRY ->
                duration("the threshold", text, Duration.ZERO, Duration.ofDays(365))
                                .toNanos()
                        / 1e6;
            case ERRORS, CLIENT_ERRORS, UNHEALTHY -> number(text, "%?", "a number, or a percentage up to 100%");
            case BUDGET -> number(text, "%", "a percentage up to 100%");
            case REQUESTS, BURN, LIMITED, SPEND, TOKENS, STORAGE -> number(text, "", "a number without a unit");
        };
        return new Alert.Threshold(operator.startsWith(">"), operator.endsWith("="), value, text.endsWith("%"));
    }

    private double number(String text, String unit, String expected) {
        double value = text.matches(NUMBER + unit) ? Double.parseDouble(text.replace("%", "")) : -1;
        if (value < 0 || (text.endsWith("%") && value > 100)) {
            fields.mistake("when", "the threshold is \"" + text + "\"", expected);
        }
        return value;
    }

    private Duration window(Signal signal, @Nullable String text) {
        if (text == null) {
            return switch (signal) {
                case BURN, SPEND, TOKENS -> Duration.ofHours(1);
                case BUDGET -> Duration.ofDays(30);
                default -> Duration.ofMinutes(1);
            };
        }
        if (signal == Signal.UNHEALTHY || signal == Signal.EXPIRY || signal == Signal.STORAGE) {
            fields.mistake("when", EnumNames.of(signal) + " has no window", "for instead of over");
        }
        return duration(
                "over",
                text,
                Duration.ofMinutes(1),
                switch (signal) {
                    case LIMITED -> Duration.ofHours(1);
                    case SPEND, TOKENS -> Duration.ofDays(1);
                    default -> Duration.ofDays(90);
                });
    }

    private Duration duration(String part, String text, Duration min, Duration max) {
        Optional<Duration> value =
                Units.duration(text).filter(read -> read.compareTo(min) >= 0 && read.compareTo(max) <= 0);
        if (value.isEmpty()) {
            fields.mistake(
                    "when",
                    part + " is \"" + text + "\"",
                    "a duration with its unit, from " + Units.duration(min) + " to " + Units.duration(max));
        }
        return value.orElse(min);
    }
}
