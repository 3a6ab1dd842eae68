package io.weir.node.routing;

import io.weir.node.auth.AuthPorts;
import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.concurrency.ConcurrencyLimits;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.discovery.HostResolver;
import io.weir.node.sessions.SessionService;
import io.weir.node.state.Certificates;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.Secrets;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ConfigFiles;
import java.util.concurrent.Executor;

/**
 * The dependencies of a snapshot's filters.
 *
 * @param files resolves the configuration's {@code file:} references
 * @param workers a bounded pool for work too slow for an event loop (password hashes, signatures)
 * @param caches this node's caches, which outlive snapshots
 * @param providers token issuer state, which outlives snapshots
 */
public record CompilerPorts(
        EndpointStatuses statuses,
        Limiters limiters,
        SessionService sessions,
        HostResolver resolver,
        Certificates certificates,
        BackendTls.Compiler backendTls,
        Secrets secrets,
        Revocations revocations,
        HttpCalls calls,
        ConfigFiles files,
        Executor workers,
        IdentityProviders providers,
        ReplayDetector replays,
        Caches caches,
        ConcurrencyLimits concurrency,
        StoredConsumers consumers)
        implements AuthPorts {}
