package io.weir.node.testkit;

import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.Revocations.SessionRevoker;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.budget.BudgetCounters;
import io.weir.node.concurrency.ConcurrencyLimits;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.models.ProviderPauses;
import io.weir.node.portal.ClusterReports;
import io.weir.node.portal.PortalServices;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.secrets.Sealer;
import io.weir.node.sessions.SessionService;
import io.weir.node.state.Certificates;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Secrets;
import io.weir.node.state.Spending;
import io.weir.node.state.Thresholds;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.testkit.LocalState;
import io.weir.policy.cache.CacheStores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A control plane that says yes at once. */
public final class FakePorts {
    /** Admits everything. */
    public static final Limiters NO_LIMITS = policy -> new Same(Limiter.Admission.ADMITTED);

    /** Denies everything, without asking anybody. */
    public static final Limiters NOTHING_LEFT = policy -> new Same(Limiter.Admission.DENIED);

    /** Never comes to a decision. */
    public static final Limiters NO_OWNER = policy -> new Same(Limiter.Admission.WAIT);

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

    /** Cookies that anybody could make: {@code upstream~host~port}. */
    public static final CookieSigner PLAIN_COOKIES = new CookieSigner() {
        @Override
        public String sign(String upstream, String endpoint) {
            return upstream + "~" + endpoint.replace(':', '~');
        }

        @Override
        public @Nullable String verify(String upstream, String value) {
            return value.startsWith(upstream + "~")
                    ? value.substring(upstream.length() + 1).replace('~', ':')
                    : null;
        }
    };

    /** Has no files and no environment. */
    public static final Secrets NO_SECRETS = ref -> {
        throw new IOException(ref + " does not exist");
    };

    /** Ends no session. */
    public static final SessionRevoker NO_ENDS = (name, forget, by) -> CompletableFuture.completedFuture(false);

    private FakePorts() {}

    private static CompletableFuture<HttpCalls.Reply> nobodyThere(HttpCalls.Call call) {
        return CompletableFuture.failedFuture(new IOException("nobody is there for " + call));
    }

    /** No certificates, nothing revoked, nobody to call; what workers do is done at once. */
    public static CompilerPorts compiler(EndpointStatuses statuses, Limiters limiters, HostResolver resolver) {
        return compiler(statuses, limiters, resolver, Certificates.NONE, (upstream, endpoint) -> null);
    }

    public static CompilerPorts compiler(
            EndpointStatuses statuses,
            Limiters limiters,
            HostResolver resolver,
            Certificates certificates,
            BackendTls.Compiler backendTls) {
        return new CompilerPorts(
                statuses,
                resolver,
                certificates,
                backendTls,
                NO_SECRETS,
                new ConfigFiles(Path.of("")),
                Runnable::run,
                NodeServices.NONE
                        .with(PolicyStates.class, localStates())
                        .with(Spending.class, Spending.NONE)
                        .with(Thresholds.class, use -> {})
                        .with(BudgetCounters.class, new BudgetCounters(Spending.NONE))
                        .with(ProviderPauses.class, new ProviderPauses(InstantSource.system()))
                        .with(Limiters.class, limiters)
                        .with(SessionService.class, NO_SESSIONS)
                        .with(Revocations.class, Revocations.NONE)
                        .with(HttpCalls.class, FakePorts::nobodyThere)
                        .with(
                                IdentityProviders.class,
                                new IdentityProviders(
                                        FakePorts::nobodyThere, NO_SECRETS, Sealer.UNAVAILABLE, Runnable::run, NO_ENDS))
                        .with(ReplayDetector.class, new LocalReplays())
                        .with(
                                PortalServices.class,
                                new PortalServices(
                                        new TestConsumers().store(List::of),
                                        new ClusterReports(NodeServices.NONE),
                                        InstantSource.system()))
                        .with(Caches.class, new CacheStores())
                        .with(ConcurrencyLimits.class, new ConcurrencyLimits(() -> {}))
                        .with(StoredConsumers.class, StoredConsumers.NONE));
    }

    /** Others can be asked, secrets are there, and work is done by {@code workers}; what else there is stays. */
    public static UnaryOperator<CompilerPorts> asking(
            HttpCalls calls, Secrets secrets, Revocations revocations, Executor workers) {
        return asking(calls, secrets, Secret.of(1), revocations, workers);
    }

    public static UnaryOperator<CompilerPorts> asking(
            HttpCalls calls, Secrets secrets, Sealer sealing, Revocations revocations, Executor workers) {
        return ports -> new CompilerPorts(
                ports.statuses(),
                ports.resolver(),
                ports.certificates(),
                ports.backendTls(),
                secrets,
                ports.files(),
                workers,
                ports.services()
                        .with(Revocations.class, revocations)
                        .with(HttpCalls.class, calls)
                        .with(
                                IdentityProviders.class,
                                new IdentityProviders(
                                        calls,
                                        secrets,
                                        sealing,
                                        workers,
                                        revocations instanceof SessionRevoker ends ? ends : NO_ENDS)));
    }

    /** The same ports, but for whose word counts about what came before. */
    public static CompilerPorts remembering(CompilerPorts ports, ReplayDetector replays) {
        return ports.with(ReplayDetector.class, replays);
    }

    /** The same ports with caches of the test's own. */
    public static CompilerPorts caching(CompilerPorts ports, CacheStores caches) {
        return ports.with(Caches.class, caches);
    }

    private record Same(Limiter.Admission admission) implements Limiter {
        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
            response.set(0, 1_000_000_000L);
            return admission;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            // Nobody ever answers.
        }
    }

    public static PolicyStates localStates() {
        Map<String, LocalState> states = new ConcurrentHashMap<>();
        return policy -> states.computeIfAbsent(policy.name(), name -> new LocalState(InstantSource.system()));
    }
}
