package io.weir.node.mcp;

import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.McpCall;
import io.weir.node.state.McpRound;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.value.IpAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Lets quotas count a call once, however many questions its server asks. Each question gives the caller one further request for that tool,
 * on any node, until the end of the day. So a client gains nothing by inventing an answer.
 */
final class AnswerFilter implements Filter {
    private final ClusterState state;

    AnswerFilter(ClusterState state) {
        this.state = state;
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        McpRound round = exchange.attached(McpRound.class);
        if (round == null || DryRun.of(exchange) != null) {
            return Outcome.CONTINUE;
        }
        McpCall call = Objects.requireNonNull(exchange.attached(McpCall.class));
        ConsumerPlan consumer = exchange.consumer();
        String key = String.join(
                "\n",
                exchange.route().name(),
                call.method(),
                call.tool(),
                consumer == null ? IpAddress.text(exchange.head().clientAddress()) : consumer.key());
        InstantSource clock = exchange.clock();
        round.onQuestion(
                () -> state.raise(key, 1, midnight(clock), UUID.randomUUID().toString()));
        if (!round.claimsAnswer) {
            return Outcome.CONTINUE;
        }
        return exchange.await(state.reserve(key, 1, 0, midnight(clock)).exceptionally(_ -> Optional.empty()), paid -> {
            round.counted = paid.isPresent();
            paid.ifPresent(reservation -> exchange.onEnd(() -> reservation.settle(Math.min(1, exchange.timesSent()))));
            return Outcome.CONTINUE;
        });
    }

    private static Instant midnight(InstantSource clock) {
        return clock.instant().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1));
    }
}
