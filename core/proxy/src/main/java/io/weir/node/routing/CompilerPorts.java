package io.weir.node.routing;

import io.weir.node.state.Certificates;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Secrets;
import io.weir.policy.api.ConfigFiles;
import java.util.concurrent.Executor;

/**
 * The dependencies of a snapshot.
 *
 * @param files resolves the configuration's {@code file:} references
 * @param workers a bounded pool for work too slow for an event loop (password hashes, signatures)
 * @param services those of the policies, which outlive snapshots
 */
public record CompilerPorts(
        EndpointStatuses statuses,
        HostResolver resolver,
        Certificates certificates,
        BackendTls.Compiler backendTls,
        Secrets secrets,
        ConfigFiles files,
        Executor workers,
        NodeServices services) {
    public <T> CompilerPorts with(Class<T> type, T service) {
        return new CompilerPorts(
                statuses, resolver, certificates, backendTls, secrets, files, workers, services.with(type, service));
    }
}
