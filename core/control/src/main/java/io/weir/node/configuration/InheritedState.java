package io.weir.node.configuration;

import io.weir.config.change.Consent;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.ChangeChecks;
import io.weir.node.support.NodeClock;
import io.weir.node.usage.ClusterUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** A configured consumer is known by its name. This finds what a change would pass on to one that is new under its name. */
record InheritedState(ChangeChecks checks, ClusterUsage usage, StoredConsumers stored, NodeClock clock) {
    static final int MAX_CONSUMERS = 50;

    /** Of each module, for each consumer. */
    private static final int MAX_POLICIES = 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Of all new consumers. Blocks, but only if there are budgets. */
    List<Consent> balances(GatewayConfig before, GatewayConfig after) {
        List<Consumer> all = before.consumers().equals(after.consumers()) ? List.of() : newcomers(before, after);
        List<Consent> found = new ArrayList<>();
        for (int from = 0; from < all.size(); from += MAX_CONSUMERS) {
            List<Consumer> some = all.subList(from, Math.min(all.size(), from + MAX_CONSUMERS));
            List<CompletableFuture<List<String>>> replies = some.stream()
                    .map(consumer -> concat(checks.balances().stream().flatMap(kept -> kept.of(consumer, after))))
                    .toList();
            for (int i = 0; i < some.size(); i++) {
                String name = some.get(i).name();
                await(replies.get(i))
                        .forEach(balance ->
                                found.add(new Consent(name, "the consumer " + name + " would inherit " + balance)));
            }
        }
        return found;
    }

    private List<String> await(CompletableFuture<List<String>> reply) {
        try {
            return (reply.isDone() ? reply : clock.orTimeout(reply, TIMEOUT)).join();
        } catch (CompletionException _) {
            throw ConfigProblems.of(
                    new ConfigService.Outcome.Unavailable("the balances of the new consumers cannot be read"),
                    OptionalLong.empty());
        }
    }

    /** Never fails or blocks. */
    CompletableFuture<List<String>> warnings(GatewayConfig before, GatewayConfig after) {
        List<Consumer> all = newcomers(before, after);
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Consumer> checked = all.subList(0, Math.min(MAX_CONSUMERS, all.size()));
        CompletionStage<Set<String>> used =
                usage.withRequests(checked.stream().map(Consumer::key).toList());
        Stream<String> unchecked = all.size() == checked.size()
                ? Stream.empty()
                : Stream.of("only " + MAX_CONSUMERS + " of the " + all.size()
                        + " new consumers were checked for counts that they would inherit under their names");
        return clock.orTimeout(
                        concat(checked.stream()
                                        .map(consumer -> counts(consumer, after)
                                                .thenCombine(used, (counts, keys) -> warning(consumer, counts, keys))))
                                .thenApply(found ->
                                        Stream.concat(found.stream(), unchecked).toList()),
                        TIMEOUT)
                .exceptionally(
                        _ -> List.of(
                                "the cluster did not report in time whether the new consumers would inherit counts under their names"));
    }

    /** Those with another external id come first, because their names have been in use. */
    private List<Consumer> newcomers(GatewayConfig before, GatewayConfig after) {
        Map<String, Optional<String>> externalIds = new HashMap<>();
        before.consumers().forEach(consumer -> externalIds.put(consumer.name(), consumer.externalId()));
        Stream<Consumer> replaced = after.consumers().stream()
                .filter(consumer -> consumer.externalId()
                        .flatMap(next -> externalIds
                                .getOrDefault(consumer.name(), Optional.empty())
                                .filter(former -> !former.equals(next)))
                        .isPresent());
        Stream<Consumer> added = after.consumers().stream().filter(one -> !externalIds.containsKey(one.name()));
        return Stream.concat(replaced, added)
                .filter(consumer -> !stored.has(consumer.name()))
                .toList();
    }

    private CompletableFuture<List<String>> counts(Consumer consumer, GatewayConfig config) {
        return concat(checks.counts().stream()
                .flatMap(counts -> counts.of(consumer, config).limit(MAX_POLICIES)));
    }

    private static List<String> warning(Consumer consumer, List<String> counts, Set<String> withUsage) {
        List<String> found = new ArrayList<>(counts);
        if (withUsage.contains(consumer.key())) {
            found.add("usage");
        }
        return found.isEmpty()
                ? List.of()
                : List.of("the consumer \"" + consumer.name() + "\" inherits what is kept under its name: "
                        + String.join(", ", found) + ". If it is another customer, choose another name, or store it");
    }

    private static CompletableFuture<List<String>> concat(Stream<CompletionStage<List<String>>> parts) {
        CompletableFuture<List<String>> all = CompletableFuture.completedFuture(List.of());
        for (CompletionStage<List<String>> part : parts.toList()) {
            all = all.thenCombine(
                    part,
                    (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        }
        return all;
    }
}
