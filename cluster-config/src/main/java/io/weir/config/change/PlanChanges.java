package io.weir.config.change;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Each plan of a policy's quota has counts of its own, so a consumer who moves to another gets a new one. Pure. */
public final class PlanChanges {
    private static final int MAX = 10;

    private PlanChanges() {}

    public static List<String> warnings(GatewayConfig before, GatewayConfig after) {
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
}
