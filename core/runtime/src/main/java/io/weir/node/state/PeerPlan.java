package io.weir.node.state;

import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.Retry;
import io.weir.config.model.Upstream.UpstreamLimits;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.policy.api.PeerDirectory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connection settings for another node's cache.
 *
 * @param member its cluster address, {@code host:port}
 * @param token the token to present
 */
public record PeerPlan(String member, UpstreamPlan upstream, EndpointPlan endpoint, String token)
        implements PeerDirectory.CachePeer {
    /** The upstream of all peers. */
    public static final String NAME = "weir-peers";

    /** Short, because peers are nearby and a slow one can be skipped. */
    private static final UpstreamTimeouts TIMEOUTS =
            new UpstreamTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(4), Duration.ofSeconds(10), Duration.ZERO);

    private static final UpstreamLimits LIMITS = new UpstreamLimits(512, 1024, Optional.empty(), Optional.empty());

    /** @param tls null: in plain text */
    public static PeerPlan of(
            String member,
            InetSocketAddress address,
            String token,
            EndpointStatuses statuses,
            @Nullable BackendTls tls) {
        Upstream model = new Upstream(
                NAME,
                UpstreamProtocol.HTTP_1_1,
                List.of(),
                Balance.ROUND_ROBIN,
                Optional.empty(),
                new Health(Optional.empty(), Health.Passive.DEFAULT, 0),
                TIMEOUTS,
                Retry.DEFAULT,
                LIMITS,
                Optional.empty(),
                Optional.empty());
        EndpointPlan endpoint =
                new EndpointPlan(NAME, member, address, 1, statuses.of(NAME, member), UpstreamProtocol.HTTP_1_1, tls);
        return new PeerPlan(member, new UpstreamPlan(0, NAME, model, new EndpointPlan[] {endpoint}), endpoint, token);
    }

    /** Does not show the token. */
    @Override
    public String toString() {
        return "peer " + member;
    }
}
