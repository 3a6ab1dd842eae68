package io.weir.node.sessions;

import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sticky sessions without a cluster. */
public final class SessionFakes implements FakeServices {
    /** Knows no sessions: what is proposed holds. */
    public static final SessionService NO_SESSIONS = new SessionService() {
        @Override
        public @Nullable String cached(String upstream, String key) {
            return null;
        }

        @Override
        public void assign(
                String upstream,
                String key,
                String proposed,
                @Nullable String lost,
                Executor loop,
                Consumer<String> then) {
            loop.execute(() -> then.accept(proposed));
        }
    };

    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(SessionService.class, NO_SESSIONS);
    }
}
