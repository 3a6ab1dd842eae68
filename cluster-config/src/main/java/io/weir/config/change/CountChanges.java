package io.weir.config.change;

import io.weir.config.access.SharedCounts;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Counts;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import io.weir.protocol.admin.AccessReport.Gain;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the counts of quotas and the balances of budgets that a change leaves behind. They are kept under names. Pure. */
public final class CountChanges {
    private CountChanges() {}

    /**
     * One sentence each.
     *
     * @param stored whether a stored consumer has this name, and so keeps the counts
     */
    public static List<String> between(GatewayConfig before, GatewayConfig after, Predicate<String> stored) {
        Map<Counts, Set<String>> old = routesByCounts(before);
        if (old.isEmpty()) {
            return List.of();
        }
        Map<Counts, Set<String>> next = routesByCounts(after);
        List<String> lines = new ArrayList<>();
        old.forEach((counts, routes) -> {
            Set<String> now = next.get(counts);
            if (now == null) {
                if (!counts.name().equals(Plan.POLICY)
                        || next.keySet().stream().noneMatch(one -> label(one).equals(label(counts)))) {
                    lines.add(ofLost(counts, routes, old.keySet(), next));
                }
            } else if (has(counts, RequestKey.Kind.ROUTE) && !now.containsAll(routes)) {
                List<String> added = without(now, routes);
                lines.add(state(counts) + " for " + routes(without(routes, now)) + " are left behind"
                        + (added.isEmpty() ? "" : ", and start anew for " + routes(added)));
            }
        });
        for (Plan plan : before.plans()) {
            List<Counts> own = after.plan(plan.name()).stream()
                    .flatMap(CountChanges::ofPlan)
                    .toList();
            ofPlan(plan)
                    .filter(counts -> !own.contains(counts)
                            && own.stream().anyMatch(one -> one.kind().equals(counts.kind())))
                    .forEach(counts -> lines.add("the counts of the " + counts.kind() + " of the plan " + plan.name()
                            + " start anew, because the period changes"));
        }
        SharedCounts.moved(before, after).stream()
                .filter(move -> old.keySet().stream()
                        .anyMatch(counts -> counts.name().equals(move.policy().name())))
                .forEach(move -> lines.add("the counts of " + move.policy().name() + " start anew for "
                        + move.route().label() + ", because the claims of its team are "
                        + (move.apart() ? "now" : "no longer") + " counted apart"));
        Set<String> kept = after.consumers().stream().map(Consumer::name).collect(Collectors.toSet());
        List<String> removed = before.consumers().stream()
                .map(Consumer::name)
                .filter(name -> !kept.contains(name) && !stored.test(name))
                .toList();
        List<String> ofConsumers = old.keySet().stream()
                .filter(counts -> has(counts, RequestKey.Kind.CONSUMER) && next.containsKey(counts))
                .map(CountChanges::label)
                .distinct()
                .toList();
        if (!removed.isEmpty() && !ofConsumers.isEmpty()) {
            lines.add("what " + Gain.some(removed) + (removed.size() == 1 ? " has" : " have") + " of "
                    + Gain.some(ofConsumers) + " is left behind; a consumer with another name starts anew");
        }
        return lines.stream().distinct().toList();
    }

    private static String ofLost(Counts lost, Set<String> routes, Set<Counts> old, Map<Counts, Set<String>> next) {
        List<Counts> added = next.keySet().stream()
                .filter(counts -> !old.contains(counts) && counts.kind().equals(lost.kind()))
                .toList();
        for (Counts counts : added) {
            if (counts.name().equals(lost.name())) {
                return state(lost) + " start anew, because the "
                        + (counts.keys().equals(lost.keys()) ? "period" : "key") + " changes";
            }
        }
        List<String> successors = added.stream()
                .filter(counts -> next.getOrDefault(counts, Set.of()).stream().anyMatch(routes::contains))
                .map(CountChanges::label)
                .distinct()
                .toList();
        return state(lost) + " are left behind"
                + (successors.isEmpty() ? "" : "; " + Gain.some(successors) + " starts anew");
    }

    private static Map<Counts, Set<String>> routesByCounts(GatewayConfig config) {
        Map<String, List<Counts>> byPolicy = new LinkedHashMap<>();
        for (Policy policy : config.policies()) {
            List<Counts> all = policy.name().equals(Plan.POLICY)
                    ? config.plans().stream()
                            .flatMap(CountChanges::ofPlan)
                            .distinct()
                            .toList()
                    : policy.counts();
            if (!all.isEmpty()) {
                byPolicy.put(policy.name(), all);
            }
        }
        Map<Counts, Set<String>> routes = new LinkedHashMap<>();
        for (RouteDescription route : byPolicy.isEmpty() ? List.<RouteDescription>of() : RouteDescription.of(config)) {
            route.allPolicies()
                    .forEach(policy -> byPolicy.getOrDefault(policy.name(), List.of())
                            .forEach(counts -> routes.computeIfAbsent(counts, any -> new LinkedHashSet<>())
                                    .add(route.name())));
        }
        return routes;
    }

    private static Stream<Counts> ofPlan(Plan plan) {
        return Stream.concat(
                Plan.limitOf(List.of(plan)).counts().stream(),
                plan.budget().stream()
                        .map(budget ->
                                new Counts("budget", Plan.POLICY, plan.limit().keys(), Optional.of(budget.period()))));
    }

    private static boolean has(Counts counts, RequestKey.Kind kind) {
        return counts.keys().stream().anyMatch(key -> key.kind() == kind);
    }

    private static List<String> without(Set<String> names, Set<String> others) {
        return names.stream().filter(name -> !others.contains(name)).toList();
    }

    private static String routes(List<String> names) {
        return (names.size() == 1 ? "the route " : "the routes ") + Gain.some(names);
    }

    private static String state(Counts counts) {
        String stored = counts.period().isEmpty()
                ? "balances"
                : counts.period().equals(Counts.UNTIL_EXPIRY) ? "records" : "counts";
        return "the " + stored + " of " + label(counts);
    }

    private static String label(Counts counts) {
        return "the " + counts.kind() + (counts.name().equals(Plan.POLICY) ? " of the plans" : " " + counts.name());
    }
}
