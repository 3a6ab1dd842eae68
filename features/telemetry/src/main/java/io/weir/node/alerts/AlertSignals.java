package io.weir.node.alerts;

import io.weir.config.model.Alert;
import io.weir.config.model.Alert.Condition;
import io.weir.config.model.Alert.Scope;
import io.weir.node.errors.ClusterErrors.Denials;
import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.node.support.NodeClock;
import io.weir.node.support.Wording;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.node.usage.SpendReports;
import io.weir.protocol.admin.SpendReport;
import io.weir.protocol.admin.StatusReport;
import io.weir.protocol.admin.UsageReport.Figures;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Measures the conditions of alerts. Blocks; used by one thread. */
public final class AlertSignals {
    /** A burn rate must also hold in this part of its window, so that the alert ends soon after the errors do. */
    private static final int SHORT_WINDOW_DIVISOR = 12;

    /** Each reading calls all nodes. */
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(10);

    static final String EXPIRED = "no time left";

    private static final int MAX_NAMED = 3;
    private static final int TIMEOUT_SECONDS = 10;

    /** @param text the measurement, for people */
    public record Reading(boolean met, String text) {}

    private record Period(Map<Dimension, String> where, Duration window) {}

    private record Cached(Figures figures, Instant until) {}

    private final ClusterUsage usage;
    private final SpendReports spending;
    private final BiFunction<String, Duration, CompletionStage<Denials>> limited;
    private final Supplier<List<EndpointHealth>> endpoints;
    private final Supplier<CompletionStage<Map<String, Double>>> daysLeft;
    private final Supplier<CompletionStage<List<StatusReport.Finding>>> storage;
    private final NodeClock clock;
    private final Map<Period, Cached> cache = new HashMap<>();
    private List<StatusReport.Finding> storageProblems = List.of();
    private Instant storageRead = Instant.MIN;
    private Map<String, Double> certificateDays = Map.of();
    private Instant certificatesRead = Instant.MIN;

    public AlertSignals(
            ClusterUsage usage,
            SpendReports spending,
            BiFunction<String, Duration, CompletionStage<Denials>> limited,
            Supplier<List<EndpointHealth>> endpoints,
            Supplier<CompletionStage<Map<String, Double>>> daysLeft,
            Supplier<CompletionStage<List<StatusReport.Finding>>> storage,
            NodeClock clock) {
        this.usage = usage;
        this.spending = spending;
        this.limited = limited;
        this.endpoints = endpoints;
        this.daysLeft = daysLeft;
        this.storage = storage;
        this.clock = clock;
    }

    /** @throws CompletionException if the figures cannot be read */
    public Reading read(Alert rule) {
        Condition when = rule.when();
        return switch (when.signal()) {
            case REQUESTS -> reading(when, (double) figures(when, when.window()).requests(), " requests");
            case ERRORS ->
                when.threshold().percent()
                        ? relative(rule, AlertSignals::errorPercent, "% errors")
                        : reading(when, (double) figures(when, when.window()).failures(), " errors");
            case CLIENT_ERRORS -> {
                long count = figures(when, when.window(), Map.of(Dimension.OUTCOME, "forwarded"))
                        .clientErrors();
                yield when.threshold().percent()
                        ? relative(rule, all -> 100.0 * count / Math.max(1, all.requests()), "% with 4xx")
                        : reading(when, (double) count, " errors with 4xx");
            }
            case P50 -> relative(rule, Figures::p50Millis, " ms");
            case P90 -> relative(rule, Figures::p90Millis, " ms");
            case P95 -> relative(rule, Figures::p95Millis, " ms");
            case P99 -> relative(rule, Figures::p99Millis, " ms");
            case BURN ->
                relative(
                        rule,
                        figures -> Math.min(
                                burn(when, figures),
                                burn(when, figures(when, when.window().dividedBy(SHORT_WINDOW_DIVISOR)))),
                        " times the allowed error rate");
            case BUDGET -> relative(rule, figures -> 100 * (1 - burn(when, figures)), "% of the error budget left");
            case LIMITED -> denied(when, await(limited.apply(when.subject(), when.window())));
            case SPEND, TOKENS -> spent(when);
            case UNHEALTHY -> unhealthy(when);
            case EXPIRY -> expiry(when);
            case STORAGE -> storage(when);
        };
    }

    private static boolean isDue(Instant lastRead, Instant now) {
        return now.isAfter(lastRead.plus(SURVEY_INTERVAL)) || now.isBefore(lastRead);
    }

    private Reading storage(Condition when) {
        Instant now = clock.instant();
        if (isDue(storageRead, now)) {
            storageProblems = await(storage.get());
            storageRead = now;
        }
        List<String> states = storageProblems.stream()
                .map(problem -> problem.name() + " (" + problem.text().split(":", 2)[0] + ")")
                .toList();
        return new Reading(
                when.threshold().isMetBy(states.size()),
                states.size() + (states.size() == 1 ? " problem" : " problems") + names(": ", states));
    }

    private Reading spent(Condition when) {
        SpendReport.Row sum = await(spending.since(
                clock.instant().minus(when.window()),
                when.scope() == Scope.CONSUMER ? when.subject() : "",
                when.scope() == Scope.MODEL ? when.subject() : ""));
        return when.signal() == Alert.Signal.TOKENS
                ? reading(when, (double) (sum.inputTokens() + sum.outputTokens()), " tokens")
                : new Reading(when.threshold().isMetBy(Double.parseDouble(sum.cost())), sum.cost() + " spent");
    }

    private static Reading denied(Condition when, Denials denials) {
        Reading count = reading(when, (double) denials.count(), " requests");
        return new Reading(count.met(), count.text() + " denied" + names(" for ", denials.consumers()));
    }

    /** The first few; empty without any. */
    private static String names(String prefix, List<String> all) {
        return all.isEmpty()
                ? ""
                : all.stream()
                        .limit(MAX_NAMED)
                        .collect(Collectors.joining(", ", prefix, all.size() > MAX_NAMED ? ", …" : ""));
    }

    private static double errorPercent(Figures figures) {
        return 100.0 * figures.failures() / Math.max(1, figures.requests());
    }

    private static double burn(Condition when, Figures figures) {
        return errorPercent(figures) / when.allowedPercent();
    }

    private Reading relative(Alert rule, ToDoubleFunction<Figures> value, String unit) {
        Figures figures = figures(rule.when(), rule.when().window());
        return figures.requests() < rule.minRequests()
                ? new Reading(false, "too few requests (" + figures.requests() + ")")
                : reading(rule.when(), value.applyAsDouble(figures), unit + " (" + figures.requests() + " requests)");
    }

    private Figures figures(Condition when, Duration window) {
        return figures(when, window, Map.of());
    }

    /** Long windows cost more and change slowly, so they are read less often. */
    private Figures figures(Condition when, Duration window, Map<Dimension, String> filter) {
        Map<Dimension, String> where = new HashMap<>(filter);
        if (when.scope() != Scope.ALL) {
            where.put(Dimension.valueOf(when.scope().name()), when.subject());
        }
        Instant now = clock.instant();
        cache.values().removeIf(cached -> !now.isBefore(cached.until()));
        return cache.computeIfAbsent(new Period(where, window), period -> {
                    ClusterUsage.Query query = new ClusterUsage.Query(
                            now.minus(period.window()), now, ClusterUsage.Selection.of(where), Optional.empty(), false);
                    return new Cached(
                            await(usage.stored(query)).total(),
                            now.plusSeconds(Math.min(300, 3 + window.toMinutes() / 2)));
                })
                .figures();
    }

    private Reading unhealthy(Condition when) {
        List<EndpointHealth> all = endpoints.get().stream()
                .filter(endpoint -> covers(when, endpoint.upstream()) && !endpoint.draining() && !endpoint.outOfReach())
                .toList();
        List<String> down = all.stream()
                .filter(endpoint -> !endpoint.usable())
                .map(endpoint -> endpoint.upstream() + " " + endpoint.endpoint())
                .toList();
        return new Reading(
                when.threshold()
                        .isMetBy(
                                when.threshold().percent()
                                        ? 100.0 * down.size() / Math.max(1, all.size())
                                        : down.size()),
                down.size() + " of " + all.size() + " endpoints unhealthy" + names(": ", down));
    }

    private Reading expiry(Condition when) {
        Instant now = clock.instant();
        if (isDue(certificatesRead, now)) {
            certificateDays = await(daysLeft.get());
            certificatesRead = now;
        }
        return certificateDays.entrySet().stream()
                .filter(entry -> covers(when, entry.getKey()))
                .min(Map.Entry.comparingByValue())
                .map(first -> new Reading(
                        when.threshold().isMetBy(first.getValue() * TimeUnit.DAYS.toMillis(1)),
                        timeLeft(first.getValue()) + " for certificate " + first.getKey()))
                .orElse(new Reading(false, "no certificate"));
    }

    /** Rounds down, as the status does. */
    static String timeLeft(double days) {
        if (days < 1) {
            return days < 0 ? EXPIRED : "less than a day left";
        }
        return Wording.count((long) days, "day") + " left";
    }

    private static boolean covers(Condition when, String name) {
        return when.scope() == Scope.ALL || when.subject().equals(name);
    }

    private static Reading reading(Condition when, double value, String unit) {
        String text = number(value) + unit;
        return new Reading(when.threshold().isMetBy(value), text.replaceAll("(^|\\()1 (request|error)s", "$11 $2"));
    }

    private static String number(double value) {
        BigDecimal exact = BigDecimal.valueOf(value);
        return (Math.abs(value) < 1 ? exact.round(new MathContext(2)) : exact.setScale(1, RoundingMode.HALF_UP))
                .stripTrailingZeros()
                .toPlainString();
    }

    private <T> T await(CompletionStage<T> result) {
        return clock.orTimeout(result, Duration.ofSeconds(TIMEOUT_SECONDS)).join();
    }
}
