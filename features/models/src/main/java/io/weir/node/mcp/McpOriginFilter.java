package io.weir.node.mcp;

import io.weir.node.browser.decide.CorsRules;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.RequestUrl;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What precedes authentication: rejects pages of other origins, and makes later errors readable for MCP clients. */
final class McpOriginFilter implements Filter {
    private static final HeaderName ORIGIN = HeaderName.of("origin");
    private static final Problem CROSS_ORIGIN = Problem.of(403, "cross-origin", "Cross-origin request rejected")
            .withDetail("Pages of this origin may not use the MCP server.");

    private final @Nullable CorsRules cors;
    private final boolean namesHosts;
    private final @Nullable ResourceMetadata metadata;

    /** @param namesHosts whether the route matches only hosts of the operator */
    McpOriginFilter(Optional<CorsRules> cors, boolean namesHosts, Optional<ResourceMetadata> metadata) {
        this.cors = cors.orElse(null);
        this.namesHosts = namesHosts;
        this.metadata = metadata.orElse(null);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        String origin = exchange.head().joined(ORIGIN, ",");
        if (origin != null && !isOwn(origin, exchange) && (cors == null || cors.allowedOrigin(exchange.head()) < 0)) {
            return exchange.deny(CROSS_ORIGIN);
        }
        CoreContext.of(exchange).attach(new JsonRpc(exchange, metadata));
        return Outcome.CONTINUE;
    }

    /** After DNS rebinding, {@code Origin} and {@code Host} agree too. So the host must be one that no attacker can own. */
    private boolean isOwn(String origin, FilterContext exchange) {
        String host = RequestUrl.host(exchange.head());
        return (namesHosts || host.equals("localhost") || host.startsWith("[") || IpAddress.parse(host) != null)
                && origin.equalsIgnoreCase(RequestUrl.scheme(exchange) + "://" + RequestUrl.authority(exchange.head()));
    }
}
