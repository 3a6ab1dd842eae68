package io.weir.node.state;

import io.weir.policy.api.RouteMatch;
import io.weir.protocol.http.RequestHead;
import org.jspecify.annotations.Nullable;

/** Finds the plan for a request: the compiled route table behind one method. Thread-safe, allocates nothing. */
public interface Routing {
    Routing NONE = (head, match) -> null;

    /**
     * The most specific route, or null. {@code match} is per-connection scratch space that receives the path parameters
     * or, if nothing matched, the allowed methods.
     */
    @Nullable
    RoutePlan match(RequestHead head, RouteMatch match);
}
