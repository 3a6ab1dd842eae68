package io.weir.node.decide.route;

import io.weir.config.model.Match;
import org.jspecify.annotations.Nullable;

/**
 * One input of a {@link RouteTable}.
 *
 * @param route the non-negative match result; ignored if there are versions
 * @param versions selects the route by requested version; null to always use {@code route}
 */
public record RouteSpec(Match match, int route, @Nullable VersionChoice versions) {
    public static RouteSpec of(Match match, int route) {
        return new RouteSpec(match, route, null);
    }
}
