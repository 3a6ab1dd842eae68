package io.weir.node.sessions;

import io.weir.config.model.Reach;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.admin.FakeNode;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.discovery.RegistrationService;
import io.weir.node.health.FakeHealth;
import io.weir.node.health.HealthService;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.rollouts.RolloutCounters;
import io.weir.node.state.NodeServices;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.FakeServices;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sessions, health, registrations and rollouts without a cluster. */
public final class UpstreamFakes implements FakeServices, FakeNode.Feature {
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

    @Override
    public void addTo(FakeNode node) {
        node.provide(HealthService.class, node.provide(FakeHealth.class, new FakeHealth()));
        node.provide(SessionAdmin.class, new OneSession());
        node.provide(RegistrationService.class, new NoRegistrations());
        node.provide(
                ClusterRollouts.class,
                new ClusterRollouts(
                        node.logCalls, node, new RolloutCounters(_ -> 0), new Rollbacks(), InstantSource.system()));
    }

    /** Lists the key {@code k}, and counts more. */
    private static final class OneSession implements SessionAdmin {
        private static final String ENDPOINT = "127.0.0.1:9001";
        private static final Session SESSION = new Session(SessionTerms.id(null, "k"), "k", ENDPOINT);

        @Override
        public CompletionStage<Page> list(Selection selection) {
            return CompletableFuture.completedFuture(new Page(Map.of(ENDPOINT, 7L), List.of(SESSION)));
        }

        @Override
        public CompletionStage<Optional<Session>> find(String upstream, long id) {
            return CompletableFuture.completedFuture(Optional.of(SESSION).filter(session -> session.id() == id));
        }

        @Override
        public List<String> endpoints(String upstream, boolean onlyUsable) {
            return List.of(ENDPOINT);
        }

        @Override
        public boolean mayChange(String upstream) {
            return true;
        }

        @Override
        public CompletionStage<Optional<String>> move(String upstream, Session session, String to) {
            return CompletableFuture.completedFuture(Optional.of(to));
        }
    }

    /** Those of a header, for each upstream. */
    public static SessionTerms terms(Duration idle, Reach scope) {
        Sticky.Learned sticky = new Sticky.Learned(new RequestKey(RequestKey.Kind.HEADER, "X-Session"), idle, scope);
        return _ -> sticky;
    }

    public static SessionTerms terms() {
        return terms(Duration.ofMinutes(10), Reach.GATEWAY_BY_DEFAULT);
    }

    private static final class NoRegistrations implements RegistrationService {
        @Override
        public List<Registration> all() {
            return List.of();
        }

        @Override
        public CompletionStage<ReplicationResult> put(Registration registration) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<ReplicationResult> remove(Registration registration) {
            throw new UnsupportedOperationException();
        }
    }
}
