package io.weir.config.change;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns of the effects of changed plans. Each plan of a policy's quota has counts of its own, so a consumer who moves gets a new one. Pure. */
public final class PlanChanges {
    private static final int MAX = 10;

    private PlanChanges() {}

    public static List<String> warnings(GatewayConfig before, GatewayConfig after) {
        return Stream.of(
                        ofRoutes(before, after),
                        repriced(before, after),
                        ofUnits(before, after),
                        ofRemoved(before, after),
                        ofConsumers(before, after))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> ofRoutes(GatewayConfig before, GatewayConfig after) {
        if (before.plans().isEmpty()) {
            return List.of();
        }
        Map<String, List<String>> earlier = before.policiesByRoute();
        return after.policiesByRoute().entrySet().stream()
                .filter(route -> earlier.getOrDefault(route.getKey(), List.of()).contains(Plan.POLICY)
                        && !route.getValue().contains(Plan.POLICY)
                        && !route.getValue().contains(Plan.UNSOLD))
                .map(
                        route -> "the route " + route.getKey()
                                + " is in no plan any more, so consumers can use it whatever their plan, and without its limits")
                .sorted()
                .limit(MAX)
                .toList();
    }

    private static List<String> ofUnits(GatewayConfig before, GatewayConfig after) {
        return UnitChange.between(before, after).stream()
                .filter(change -> !change.isNew())
                .map(change -> "a request of the route " + change.route().name() + " is billed as "
                        + change.route().units() + " from now on, instead of " + change.before())
                .limit(MAX)
                .toList();
    }

    private static List<String> ofRemoved(GatewayConfig before, GatewayConfig after) {
        return before.plans().stream()
                .filter(plan -> after.plan(plan.name()).isEmpty())
                .map(plan -> "consumers with the plan " + plan.name() + " lose its routes; weir consumer export --plan "
                        + plan.name() + " lists the stored ones")
                .toList();
    }

    private static List<String> ofConsumers(GatewayConfig before, GatewayConfig after) {
        List<Policy.RateLimit> limits = after.policies().stream()
                .flatMap(policy -> policy instanceof Policy.RateLimit limit
                                && !limit.plans().isEmpty()
                        ? Stream.of(limit)
                        : Stream.empty())
                .toList();
        if (limits.isEmpty()) {
            return List.of();
        }
        Map<String, String> old =
                before.consumers().stream().collect(Collectors.toMap(Consumer::name, PlanChanges::plan));
        return after.consumers().stream()
                .filter(consumer ->
                        !old.getOrDefault(consumer.name(), plan(consumer)).equals(plan(consumer)))
                .flatMap(consumer -> limits.stream()
                        .filter(limit -> limit.forPlan(plan(consumer))
                                .allowance()
                                .quota()
                                .isPresent())
                        .filter(limit -> !counts(limit.forPlan(plan(consumer)))
                                .equals(counts(limit.forPlan(old.getOrDefault(consumer.name(), "")))))
                        .map(limit -> "with the new plan, what " + consumer.name() + " has used of the quota "
                                + limit.name() + " no longer counts"))
                .limit(MAX)
                .toList();
    }

    private static List<Object> counts(Policy.RateLimit limit) {
        return List.of(limit.counter(), limit.allowance().quota().map(quota -> List.of(quota.per(), quota.zone())));
    }

    private static String plan(Consumer consumer) {
        return consumer.plan().orElse("");
    }

    /** Warnings for a change that ends the bills, or alters what customers owe for the days before it. */
    public static List<String> repriced(GatewayConfig live, GatewayConfig next) {
        Map<String, Plan.Price> before = Plan.prices(live.plans());
        Map<String, Plan.Price> after = Plan.prices(next.plans());
        if (after.isEmpty() && !before.isEmpty()) {
            return List.of("no plan has a price any more, so requests are no longer counted for a bill");
        }
        if (!before.isEmpty()
                && !live.defaults().currency().equals(next.defaults().currency())) {
            return List.of(
                    "the new currency and its prices apply to the whole bill of this month; no amount is converted");
        }
        return List.of();
    }
}
