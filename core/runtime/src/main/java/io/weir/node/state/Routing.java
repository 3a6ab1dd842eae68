package io.weir.node.state;

import io.weir.config.model.ClosedRoute;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the plan for a request: the compiled route table and error pages. Thread-safe. */
public interface Routing {
    Routing NONE = (_, _) -> null;

    /**
     * The most specific route, or null. {@code match} is per-connection scratch space that receives the path parameters
     * or, if nothing matched, the allowed methods.
     */
    @Nullable
    RoutePlan match(RequestHead head, RouteMatch match);

    /**
     * The configured body for an error of the gateway, or null. Adds the headers that go with the choice.
     *
     * @param route null if none has matched
     * @param parsed whether the request's head could be read
     */
    default @Nullable ErrorPage errorPage(
            FilterContext exchange, @Nullable RoutePlan route, boolean parsed, Problem problem) {
        return null;
    }

    /** Null if no listener has one. */
    default @Nullable ListenerGuard listenerGuard() {
        return null;
    }

    /** Whether a credential is revoked, or is no longer one of its consumer in this revision. */
    default boolean isRevoked(Identity.CredentialLifetime credential) {
        return credential.isRevoked();
    }

    /** The headers that select routes and hold no credentials. They are kept with the recent requests. */
    default List<HeaderName> headers() {
        return List.of();
    }

    /** The branch of the same split whose upstream has the client's session, or else {@code drawn}. */
    default RoutePlan branchOfSession(RoutePlan drawn, Sessions client) {
        return drawn;
    }

    /** The sessions that a request belongs to. */
    interface Sessions {
        /** Whether it has a valid session cookie of this upstream. */
        boolean hasCookieOf(UpstreamPlan upstream);
    }

    /** The routes that the configuration or the files of their policies show to be unsafe, by name. */
    default Map<String, ClosedRoute> closed() {
        return Map.of();
    }

    /** Whether the request would meet a guard that its route lacks, if it asked for a file by this other path. */
    default boolean guardsFile(RoutePlan route, String path, RequestHead head) {
        return false;
    }

    /** The names of all plans. */
    default Set<String> names() {
        return Set.of();
    }

    /** The filter that {@link #errorPage} looks for, which a request needs after the filters have run. */
    interface ErrorPages extends Filter {
        /** See {@link Routing#errorPage}. */
        @Nullable
        ErrorPage page(FilterContext exchange, boolean parsed, Problem problem);
    }

    /** A filter that responds to CORS preflights. They then get the route of the request that they announce. */
    interface Preflights extends Filter {}

    record ErrorPage(String type, byte[] body) {}
}
