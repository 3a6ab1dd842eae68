package io.weir.node.waf;

import io.weir.config.model.Policy;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.Metrics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's service for the policy {@code waf}. It has no thread and no process until a configuration uses it. Thread-safe. */
final class Firewall implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Firewall.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);

    final FalseAlarms falseAlarms = new FalseAlarms();

    private final String library;
    private final Supplier<List<Policy>> live;
    private final Map<String, LongAdder> outcomes = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> matches = new ConcurrentHashMap<>();
    private final Map<String, Doubts> doubts = new ConcurrentHashMap<>();
    private final LongAdder engineFailures = new LongAdder();
    private final LogThrottle failureLog = new LogThrottle();
    private volatile @Nullable EnginePool pool;
    private volatile @Nullable Trouble ofEngine;
    private volatile @Nullable Trouble ofChecks;

    /** Kept apart, so that it does not hide what has happened to a policy that blocks. */
    private volatile @Nullable Trouble ofDetection;

    private @Nullable Metrics metrics;

    private record Trouble(String text, long nanos) {}

    private record Doubts(WafPolicy policy, List<String> warnings) {}

    /** @param live the policies of the revision in force */
    Firewall(String library, Supplier<List<Policy>> live) {
        this.library = library;
        this.live = live;
    }

    synchronized EnginePool pool() {
        EnginePool known = pool;
        if (known == null) {
            known = new EnginePool(library, live, this::engineFailed);
            pool = known;
            registerMetrics();
        }
        return known;
    }

    synchronized void reportTo(Metrics registry) {
        metrics = registry;
        registerMetrics();
    }

    private void registerMetrics() {
        EnginePool engines = pool;
        if (metrics == null || engines == null) {
            return;
        }
        metrics.counters("weir.waf.checks", "Checks of requests and responses", "outcome", () -> totals(outcomes));
        metrics.counters("weir.waf.matches", "Checks in which a rule matched", "rule", () -> totals(matches));
        metrics.counter(
                "weir.waf.engine.failures", "Engine processes that crashed or were killed", engineFailures::sum);
        metrics.gauge("weir.waf.engines", "Engine processes that have loaded the rules", () -> engines.ready);
        metrics.gauge("weir.waf.waiting", "Checks that wait for an engine", () -> engines.waiting);
    }

    private static Map<String, Long> totals(Map<String, LongAdder> counters) {
        return counters.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().sum()));
    }

    /** Keeps the warnings about a policy's rules for the response to the change, which has no access to their files. */
    void compiled(WafPolicy policy, RuleSet rules) {
        doubts.put(policy.name(), new Doubts(policy, WafModule.doubts(policy, rules)));
    }

    /** @param policies those of the configuration that was compiled last */
    List<String> warningsOf(List<WafPolicy> policies) {
        doubts.values().removeIf(known -> !policies.contains(known.policy()));
        return doubts.values().stream()
                .flatMap(known -> known.warnings().stream())
                .sorted()
                .toList();
    }

    void count(WafPolicy policy, Verdict verdict) {
        increment(outcomes, verdict.outcome(policy));
        verdict.matches().stream()
                .map(match -> String.valueOf(match.rule()))
                .distinct()
                .forEach(rule -> increment(matches, rule));
        if (verdict.kind().isFailure()) {
            Trouble trouble = new Trouble(
                    "the policy " + policy.name() + (policy.deniesUnchecked() ? " has rejected" : " has passed")
                            + " requests that it could not check (" + verdict.outcome(policy) + ")",
                    System.nanoTime());
            if (policy.blocks()) {
                ofChecks = trouble;
            } else {
                ofDetection = trouble;
            }
        }
    }

    /** For event loops, which must not wait for the lock of the table. */
    void observe(FalseAlarms.Request request) {
        ForkJoinPool.commonPool().execute(() -> falseAlarms.add(request));
    }

    private static void increment(Map<String, LongAdder> counters, String key) {
        LongAdder known = counters.get(key);
        (known == null ? counters.computeIfAbsent(key, _ -> new LongAdder()) : known).increment();
    }

    private void engineFailed(String cause) {
        engineFailures.increment();
        ofEngine = new Trouble("an engine process of the firewall " + cause, System.nanoTime());
        if (failureLog.tryAcquire()) {
            LOG.warn("An engine process of the firewall {}", cause);
        }
    }

    /** For {@code weir status}. */
    Optional<String> warning() {
        return pool == null
                ? Optional.empty()
                : Stream.of(ofChecks, ofDetection, ofEngine)
                        .filter(Objects::nonNull)
                        .filter(trouble -> System.nanoTime() - trouble.nanos() < WARNING_NANOS)
                        .map(Trouble::text)
                        .reduce((first, second) -> first + ", and " + second)
                        .map(text -> "in the last 5 minutes, " + text);
    }

    void revisionChanged() {
        EnginePool known = pool;
        if (known != null) {
            known.revisionChanged();
            if (live.get().stream().noneMatch(WafPolicy.class::isInstance)) {
                falseAlarms.clear();
            }
        }
    }

    @Override
    public void close() {
        EnginePool known = pool;
        if (known != null) {
            known.close();
        }
    }
}
