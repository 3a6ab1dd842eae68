package io.weir.node.limits;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.LimitQuery;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.http.value.Unicode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** {@code /v1/limits/consumers}: who is near a limit. Buckets cannot be listed, so those of the busiest consumers are looked up. */
public final class ConsumerLimitsResource implements AdminExtension {
    private static final int MAX_PAIRS = 200;

    private record Bucket(String consumer, Policy.RateLimit policy, List<String> key, String keyText) {}

    private final LimitQuery limits;
    private final InstantSource clock;
    private final ClusterUsage usage;
    private final StoredConsumers stored;
    private final ConsumerKeys keys;

    public ConsumerLimitsResource(
            LimitQuery limits, ClusterUsage usage, StoredConsumers stored, ConsumerKeys keys, InstantSource clock) {
        this.clock = clock;
        this.keys = keys;
        this.stored = stored;
        this.limits = limits;
        this.usage = usage;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                "GET",
                "/v1/limits/consumers",
                AdminRole.VIEWER,
                "how much of their limits the busiest consumers have used",
                call -> {
                    call.allowQuery("consumer");
                    Map<Dimension, String> where = call.query("consumer")
                            .map(name -> Map.of(Dimension.CONSUMER, Unicode.normalize(name)))
                            .orElse(Map.of());
                    Stream<UsageReport.Row> rows =
                            Stream.concat(busiest(where, Duration.ofMinutes(5)), busiest(where, Duration.ofDays(31)));
                    return AdminResponses.ok(
                            lookUp(buckets(rows, ports.config().live().document()), limits));
                });
    }

    private Stream<UsageReport.Row> busiest(Map<Dimension, String> where, Duration period) {
        ClusterUsage.Selection pairs = new ClusterUsage.Selection(
                List.of(Dimension.CONSUMER, Dimension.ROUTE), where, ClusterUsage.Sort.REQUESTS, MAX_PAIRS);
        Instant now = clock.instant();
        return await(usage.stored(new ClusterUsage.Query(now.minus(period), now, pairs, Optional.empty(), false)))
                .rows()
                .stream();
    }

    private Set<Bucket> buckets(Stream<UsageReport.Row> rows, GatewayConfig document) {
        Map<String, List<String>> policies = document.policiesByRoute();
        Map<String, String> plans = new HashMap<>();
        document.consumers().forEach(consumer -> consumer.plan().ifPresent(plan -> plans.put(consumer.name(), plan)));
        Set<Bucket> buckets = new LinkedHashSet<>();
        rows.map(UsageReport.Row::key).forEach(values -> {
            String consumer = values.getOrDefault("consumer", "");
            String consumerKey = keys.of(consumer);
            if (!Consumer.nameOf(consumerKey).equals(consumer)) {
                return; // a former consumer of the name sends no more requests
            }
            String plan =
                    stored.find(consumer).map(own -> own.plan().orElse("")).orElse(plans.getOrDefault(consumer, ""));
            for (Policy policy : document.policies()) {
                if (policy instanceof Policy.RateLimit limit
                        && policies.getOrDefault(values.get("route"), List.of()).contains(limit.name())) {
                    List<String> kinds = limit.keys().stream()
                            .map(key -> EnumNames.of(key.kind()))
                            .toList();
                    if (!consumer.isEmpty()
                            && kinds.contains("consumer")
                            && values.keySet().containsAll(kinds)) {
                        buckets.add(new Bucket(
                                consumer,
                                limit.forPlan(plan),
                                kinds.stream()
                                        .map(kind -> kind.equals("consumer") ? consumerKey : values.get(kind))
                                        .toList(),
                                kinds.stream().map(values::get).collect(Collectors.joining(","))));
                    }
                }
            }
        });
        return buckets;
    }

    /** One after the other, so that requests for leases do not queue behind them. */
    private static LimitView.OfConsumers lookUp(Set<Bucket> buckets, LimitQuery limits) {
        List<LimitView.Use> uses = new ArrayList<>();
        for (Bucket bucket : buckets) {
            byte[] key = CombinedKey.of(bucket.key.stream()
                    .map(text -> text.getBytes(StandardCharsets.UTF_8))
                    .toList());
            LimitView view = await(limits.limit(bucket.policy, key, bucket.keyText));
            uses.add(new LimitView.Use(bucket.consumer, used(view), view));
        }
        return new LimitView.OfConsumers(uses.stream()
                .sorted(Comparator.comparingDouble(LimitView.Use::used).reversed())
                .toList());
    }

    private static double used(LimitView view) {
        double bucket = view.owner().isEmpty() ? 0 : 1 - (view.tokens() + view.leased()) / view.burst();
        double quota = view.quota() == null
                ? 0
                : view.quota().used() / (double) Math.max(1, view.quota().requests());
        return Math.min(1, Math.max(bucket, quota));
    }
}
