package io.weir.node.testkit;

import io.weir.config.model.GatewayConfig;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.Certificates;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.DataSources;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.NetworkCounts;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Secrets;
import io.weir.node.state.Spending;
import io.weir.node.state.Thresholds;
import io.weir.node.state.UnservedFiles;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ConfigFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A control plane that says yes at once. */
public final class FakePorts {
    /** Admits everything. */
    public static final Limiters NO_LIMITS = _ -> new Same(Limiter.Admission.ADMITTED);

    /** Denies everything, without asking anybody. */
    public static final Limiters NOTHING_LEFT = _ -> new Same(Limiter.Admission.DENIED);

    /** Never comes to a decision. */
    public static final Limiters NO_OWNER = _ -> new Same(Limiter.Admission.WAIT);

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

    /** Those of a node without settings and secrets. */
    public static final UnservedFiles UNSERVED =
            new UnservedFiles(Path.of(""), Path.of(""), List.of(), Optional.empty(), () -> GatewayConfig.EMPTY);

    private FakePorts() {}

    public static CompletableFuture<HttpCalls.Reply> nobodyThere(HttpCalls.Call call) {
        return CompletableFuture.failedFuture(new IOException("nobody is there for " + call));
    }

    /** No certificates, nothing revoked, nobody to call; what workers do is done at once. */
    public static CompilerPorts compiler(EndpointStatuses statuses, Limiters limiters, HostResolver resolver) {
        return compiler(statuses, limiters, resolver, Certificates.NONE, (_, _) -> null);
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
                FakeServices.addAll(NodeServices.NONE
                        .with(NodeClock.class, new TestClock())
                        .with(PolicyStates.class, FakeServices.localStates())
                        .with(UnservedFiles.class, UNSERVED)
                        .with(Spending.class, Spending.NONE)
                        .with(NetworkCounts.class, NetworkCounts.ALWAYS)
                        .with(Thresholds.class, _ -> {})
                        .with(Limiters.class, limiters)
                        .with(
                                DataSources.class,
                                new DataSources(
                                        Path.of(System.getProperty("java.io.tmpdir"), "sources-" + UUID.randomUUID())))
                        .with(HttpCalls.class, FakePorts::nobodyThere)
                        .with(Caches.class, Caches.NONE)));
    }

    /** The same ports with secrets and workers of the test's own. */
    public static CompilerPorts with(CompilerPorts ports, Secrets secrets, Executor workers) {
        return new CompilerPorts(
                ports.statuses(),
                ports.resolver(),
                ports.certificates(),
                ports.backendTls(),
                secrets,
                ports.files(),
                workers,
                ports.services());
    }

    /** The same ports with caches of the test's own. */
    public static CompilerPorts caching(CompilerPorts ports, Caches caches) {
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
}
