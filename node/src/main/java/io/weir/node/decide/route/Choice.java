package io.weir.node.decide.route;

import io.weir.protocol.http.Captures;
import io.weir.protocol.http.RequestHead;

/** Selects among the routes that share a path. */
interface Choice {
    /** The route, or {@link RouteTable#NONE}. Allowed methods are recorded in {@code captures}. */
    int choose(RequestHead head, Captures captures);
}
