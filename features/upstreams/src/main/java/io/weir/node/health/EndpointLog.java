package io.weir.node.health;

import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthStatus.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Logs when an endpoint goes down, with cause and observers, when it recovers, and when it gets less traffic. Used by one thread. */
final class EndpointLog {
    private static final long SECOND = 1_000_000_000L;

    private static final long REPEAT_NANOS = 60 * SECOND;

    private final UnaryOperator<String> names;
    private final Consumer<String> info;
    private final Consumer<String> warn;
    private final Map<String, Long> downSince = new HashMap<>();

    private final Set<String> onTrial = new HashSet<>();
    /** When each kind of reason was last logged, by endpoint. */
    private final Map<String, Map<String, Long>> reducedAt = new HashMap<>();

    /** @param names of members */
    EndpointLog(UnaryOperator<String> names, Consumer<String> info, Consumer<String> warn) {
        this.names = names;
        this.info = info;
        this.warn = warn;
    }

    /** @param verdicts all of them, by {@code upstream/endpoint} */
    void update(Map<String, HealthStatus> verdicts, long nowNanos) {
        downSince.keySet().retainAll(verdicts.keySet());
        reducedAt.keySet().retainAll(verdicts.keySet());
        onTrial.retainAll(verdicts.keySet());
        verdicts.forEach((key, verdict) -> {
            Long since = downSince.get(key);
            if (!verdict.usable() && since == null) {
                downSince.put(key, nowNanos);
                warn.accept(subject(key) + down(verdict));
            } else if (verdict.usable() && since != null) {
                downSince.remove(key);
                if (!verdict.has(Reason.Kind.TRIAL)) {
                    info.accept(subject(key) + " is up again after " + Math.max(1, (nowNanos - since) / SECOND) + " s");
                }
            }
            if (verdict.has(Reason.Kind.TRIAL)) {
                if (onTrial.add(key)) {
                    info.accept(
                            subject(key) + " is " + verdict.reasons().getFirst().text(names));
                }
            } else if (onTrial.remove(key) && verdict.usable()) {
                info.accept(subject(key) + " is no longer on trial");
            }
            verdict.reasons().stream()
                    .filter(reason -> reason.kind() == Reason.Kind.NOT_EJECTED)
                    .forEach(reason -> atMostEachMinute(key, " is ", reason.text(names), nowNanos));
        });
    }

    /** @param reasons each starts with its kind and a colon */
    void reduced(String key, List<String> reasons, long nowNanos) {
        reasons.forEach(reason -> atMostEachMinute(key, " gets less traffic: ", reason, nowNanos));
    }

    private void atMostEachMinute(String key, String verb, String reason, long nowNanos) {
        Map<String, Long> logged = reducedAt.computeIfAbsent(key, _ -> new HashMap<>());
        String kind = reason.substring(0, reason.indexOf(':'));
        if (nowNanos - logged.getOrDefault(kind, nowNanos - REPEAT_NANOS) >= REPEAT_NANOS) {
            logged.put(kind, nowNanos);
            info.accept(subject(key) + verb + reason);
        }
    }

    private static String subject(String key) {
        int slash = key.indexOf('/');
        return "upstream " + key.substring(0, slash) + ": " + key.substring(slash + 1);
    }

    private String down(HealthStatus verdict) {
        if (verdict.has(Reason.Kind.OUTLIER)) {
            return " is an " + verdict.reasons().getFirst().text(names);
        }
        boolean probed = verdict.reasons().stream().anyMatch(reason -> reason.kind() == Reason.Kind.DOWN);
        Reason.Kind kind = probed ? Reason.Kind.DOWN : Reason.Kind.EJECTED;
        Map<String, TreeSet<String>> observers = new TreeMap<>();
        for (Reason reason : verdict.reasons()) {
            if (reason.kind() == kind) {
                observers.computeIfAbsent(reason.detail(), _ -> new TreeSet<>()).add(names.apply(reason.member()));
            }
        }
        return (probed ? " is down: " : " is temporarily ejected: ")
                + observers.entrySet().stream()
                        .map(seen -> seen.getKey() + " (seen by " + String.join(", ", seen.getValue()) + ")")
                        .collect(Collectors.joining("; "));
    }
}
