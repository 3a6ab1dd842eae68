package io.weir.node.state;

import io.weir.config.model.RequestKey;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Learns that quotas and budgets are nearly or fully used. Any thread; never blocks. */
public interface Thresholds {
    /** From this share on, {@link #reached} wants to know. */
    double WARNING = 0.8;

    /** May be called for each request. It makes one event for each level, period and limit. */
    void reached(Use use);

    /**
     * @param kind {@code quota} or {@code budget}
     * @param used requests, or millionths
     */
    record Use(
            String kind, String policy, Subject subject, long used, long limit, boolean exhausted, Instant periodEnd) {}

    /** Empty if no events are wanted for such a policy. Other keys than these are not known by name, and may be secret. */
    static Optional<Thresholds> of(CoreModule.CoreGateway gateway, String kind, List<RequestKey> keys) {
        boolean wanted = keys.stream()
                        .map(RequestKey::kind)
                        .allMatch(
                                Set.of(RequestKey.Kind.CONSUMER, RequestKey.Kind.ROUTE, RequestKey.Kind.ALL)::contains)
                && gateway.configuration().webhooks().stream()
                        .anyMatch(receiver -> receiver.takes(kind + ".warning") || receiver.takes(kind + ".exhausted"));
        return wanted ? Optional.of(gateway.service(Thresholds.class)) : Optional.empty();
    }

    /** Whose quota or budget a request uses. A part that the policy does not count by is null or empty. */
    record Subject(@Nullable ConsumerPlan consumer, String route) {
        /** Null for an anonymous client of a policy that counts by consumer. */
        public static @Nullable Subject of(FilterContext exchange, List<RequestKey> keys) {
            List<RequestKey.Kind> kinds = keys.stream().map(RequestKey::kind).toList();
            String route =
                    kinds.contains(RequestKey.Kind.ROUTE) ? exchange.route().name() : "";
            if (!kinds.contains(RequestKey.Kind.CONSUMER)) {
                return new Subject(null, route);
            }
            return exchange.consumer() == null ? null : new Subject(exchange.consumer(), route);
        }
    }
}
