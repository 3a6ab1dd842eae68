package io.weir.config.change;

import io.weir.config.access.SharedCounts;
import io.weir.config.access.SharedSubjects;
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
        return losses(before, after, stored).stream()
                .map(Loss::effect)
                .distinct()
                .toList();
    }

    /** Those that take money away, or let a caller who goes on start anew. What is only deleted is named by that. */
    public static List<Consent> consents(GatewayConfig before, GatewayConfig after, Predicate<String> stored) {
        boolean dependsOnRoutes = before.policies().stream()
                .flatMap(policy -> policy.counts().stream())
                .anyMatch(counts -> has(counts, RequestKey.Kind.ROUTE) || has(counts, RequestKey.Kind.CLAIM));
        if (!dependsOnRoutes
                && before.policies().equals(after.policies())
                && before.plans().equals(after.plans())
                && ChangedRange.of(before.consumers(), after.consumers())
                        .before()
                        .isEmpty()) {
            return List.of(); // spares a change among many routes the walk over all of them
        }
        return losses(before, after, stored).stream()
                .flatMap(loss -> loss.names.stream().map(name -> new Consent(name, loss.effect)))
                .distinct()
                .toList();
    }

    /** @param names what a change has to name for it */
    private record Loss(String effect, List<String> names) {
        Loss(String effect, String name, boolean needsConsent) {
            this(effect, needsConsent ? List.of(name) : List.of());
        }
    }

    private static List<Loss> losses(GatewayConfig before, GatewayConfig after, Predicate<String> stored) {
        Map<Counts, Set<String>> old = routesByCounts(before);
        if (old.isEmpty()) {
            return List.of();
        }
        Map<Counts, Set<String>> next = routesByCounts(after);
        List<Loss> losses = new ArrayList<>();
        old.forEach((counts, routes) -> {
            Set<String> now = next.get(counts);
            if (now == null) {
                if (!counts.name().equals(Plan.POLICY)
                        || next.keySet().stream().noneMatch(one -> label(one).equals(label(counts)))) {
                    losses.add(ofLost(counts, routes, old.keySet(), next, after));
                }
            } else if (has(counts, RequestKey.Kind.ROUTE) && !now.containsAll(routes)) {
                List<String> added = without(now, routes);
                losses.add(new Loss(
                        state(counts) + " for " + routes(without(routes, now)) + " are left behind"
                                + (added.isEmpty() ? "" : ", and start anew for " + routes(added)),
                        name(counts),
                        !added.isEmpty() || counts.period().isEmpty()));
            }
        });
        for (Plan plan : before.plans()) {
            List<Counts> own = after.plan(plan.name()).stream()
                    .flatMap(CountChanges::ofPlan)
                    .toList();
            ofPlan(plan)
                    .filter(counts -> !own.contains(counts)
                            && own.stream().anyMatch(one -> one.kind().equals(counts.kind())))
                    .forEach(counts -> losses.add(new Loss(
                            "the counts of the " + counts.kind() + " of the plan " + plan.name()
                                    + " start anew, because the period changes",
                            plan.name(),
                            true)));
        }
        SharedCounts.moved(before, after).stream()
                .filter(move -> old.keySet().stream()
                        .anyMatch(counts -> counts.name().equals(move.policy().name())))
                .forEach(move -> losses.add(new Loss(
                        "the counts of " + move.policy().name() + " start anew for "
                                + move.route().label() + ", because the claims of its team are "
                                + (move.apart() ? "now" : "no longer") + " counted apart",
                        move.policy().name(),
                        true)));
        SharedSubjects.moved(before, after).forEach((policy, issuer) -> {
            if (old.keySet().stream().anyMatch(counts -> counts.name().equals(policy))) {
                losses.add(new Loss(
                        "the subjects of " + issuer + " start anew in " + policy + ", because per-issuer changes",
                        policy,
                        true));
            }
        });
        Set<String> kept = after.consumers().stream().map(Consumer::name).collect(Collectors.toSet());
        List<Consumer> removed = before.consumers().stream()
                .filter(consumer -> !kept.contains(consumer.name()) && !stored.test(consumer.name()))
                .toList();
        List<String> ofConsumers = old.keySet().stream()
                .filter(counts -> has(counts, RequestKey.Kind.CONSUMER) && next.containsKey(counts))
                .map(CountChanges::label)
                .distinct()
                .toList();
        if (!removed.isEmpty() && !ofConsumers.isEmpty()) {
            Set<Object> remaining =
                    after.consumers().stream().flatMap(CountChanges::marks).collect(Collectors.toSet());
            losses.add(new Loss(
                    "what " + Gain.some(removed.stream().map(Consumer::name).toList())
                            + (removed.size() == 1 ? " has" : " have") + " of " + Gain.some(ofConsumers)
                            + " is left behind; a consumer with another name starts anew",
                    removed.stream()
                            .filter(consumer -> marks(consumer).anyMatch(remaining::contains))
                            .map(Consumer::name)
                            .toList()));
        }
        return losses;
    }

    /** A consumer of another name that has one of these is the same customer. */
    private static Stream<Object> marks(Consumer consumer) {
        return Stream.of(
                        consumer.apiKeys().stream().map(Consumer.ApiKey::sha256),
                        consumer.signatureKeys().stream().map(Consumer.SignatureKey::material),
                        consumer.basic().stream().map(Consumer.Basic::password),
                        consumer.tokens().stream(),
                        consumer.certificates().stream(),
                        consumer.externalId().stream())
                .flatMap(marks -> marks);
    }

    private static String name(Counts counts) {
        return counts.name().equals(Plan.POLICY) ? "plans" : counts.name();
    }

    private static Loss ofLost(
            Counts lost, Set<String> routes, Set<Counts> old, Map<Counts, Set<String>> next, GatewayConfig after) {
        List<Counts> added = next.keySet().stream()
                .filter(counts -> !old.contains(counts) && counts.kind().equals(lost.kind()))
                .toList();
        for (Counts counts : added) {
            if (counts.name().equals(lost.name())) {
                return new Loss(
                        state(lost) + " start anew, because the "
                                + (counts.keys().equals(lost.keys()) ? "period" : "key") + " changes",
                        name(lost),
                        true);
            }
        }
        List<String> successors = added.stream()
                .filter(counts -> next.getOrDefault(counts, Set.of()).stream().anyMatch(routes::contains))
                .map(CountChanges::label)
                .distinct()
                .toList();
        boolean isDeleted =
                after.policies().stream().noneMatch(policy -> policy.name().equals(lost.name()));
        return new Loss(
                state(lost) + " are left behind"
                        + (successors.isEmpty() ? "" : "; " + Gain.some(successors) + " starts anew"),
                name(lost),
                !successors.isEmpty() || isDeleted && lost.period().isEmpty());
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
                            .forEach(counts -> routes.computeIfAbsent(counts, _ -> new LinkedHashSet<>())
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
