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
    record Former(String route, String api, long revision, long sinceMillis) {}

    /** The route that a request without one would have had. Allocates. */
    @Nullable
    Former match(RequestHead head, InstantSource clock);

    /** Its latest change. */
    Optional<Former> named(String route);
}
