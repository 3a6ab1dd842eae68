package io.weir.node.state;

import io.weir.protocol.http.RequestHead;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The routes that recent revisions have removed, or whose conditions they have changed. Immutable. */
public interface FormerRoutes {
    FormerRoutes NONE = new FormerRoutes() {
        @Override
        public @Nullable Former match(RequestHead head, InstantSource clock) {
            return null;
        }

        @Override
        public Optional<Former> named(String route) {
            return Optional.empty();
        }
    };

    /**
     * @param api empty for a route
     * @param revision the one that changed it
     */
    record Former(String route, String api, String path, long revision, long sinceMillis) {
        /** Whether a request that matches both would have had this route. Only the plain beginnings of their paths are compared. */
        public boolean precedes(RoutePlan other) {
            return !route.equals(other.name())
                    && !(api.equals(other.api()) && other.version() != null && path.equals(other.path()))
                    && (other.api() == null || other.version() != null || api.equals(other.api()))
                    && plainLength(path) >= plainLength(other.path());
        }

        private static long plainLength(String pattern) {
            return pattern.chars().skip(1).takeWhile(c -> c != '*' && c != '{').count();
        }
    }

    /** The route that a request without one would have had. Allocates. */
    @Nullable
    Former match(RequestHead head, InstantSource clock);

    /** Its latest change. */
    Optional<Former> named(String route);
}
