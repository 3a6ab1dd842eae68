package io.weir.node.budget;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.RequestKey;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.limits.LimitResource;
import io.weir.node.state.NetworkCounts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the budgets and keys of the live configuration by the names that operators use. Thread-safe. */
record BudgetDirectory(ConfigService config, StoredConsumers stored, NetworkCounts networks) {
    GatewayConfig live() {
        return config.live().document();
    }

    Stream<BudgetPolicy> policies() {
        return live().policies().stream().filter(BudgetPolicy.class::isInstance).map(BudgetPolicy.class::cast);
    }

    /** With that of the plan first. */
    Stream<BudgetPolicy> policies(String plan) {
        return Stream.concat(live().plan(plan).flatMap(BudgetPolicy::of).stream(), policies());
    }

    /** A stored consumer replaces a configured one of its name. */
    Optional<Consumer> consumer(String name) {
        return stored.find(name)
                .or(() -> live().consumers().stream()
                        .filter(one -> one.name().equals(name))
                        .findFirst());
    }

    /** The plan of the consumer in a key, if there is such a consumer. */
    Optional<String> planOf(List<RequestKey> keys, String text) {
        int at = keys.indexOf(RequestKey.CONSUMER);
        String[] parts = text.split(",", keys.size());
        return at < 0 || at >= parts.length
                ? Optional.empty()
                : consumer(parts[at]).map(one -> one.plan().orElse(""));
    }

    /** @throws AdminException if the text is no such key */
    BudgetKey key(BudgetPolicy policy, String text) {
        List<Consumer> consumers = Stream.concat(
                        Stream.concat(Stream.of(text), Stream.of(text.split(",")))
                                .flatMap(name -> stored.find(name).stream()),
                        live().consumers().stream())
                .toList();
        return BudgetKey.of(
                LimitResource.limitKey(
                        policy.keys(),
                        text,
                        consumers,
                        networks.of(policy, policy.period()).getAsBoolean()),
                text,
                planOf(policy.keys(), text).orElse(""));
    }
}
