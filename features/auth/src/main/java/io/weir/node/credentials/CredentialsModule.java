package io.weir.node.credentials;

import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.Members;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;

/** The credentials that the gateway sends to backends. */
public final class CredentialsModule implements NodeModule {
    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.credentials(upstream -> CredentialsCompiler.compile(upstream, gateway));
    }

    @Override
    public void start(NodeContext node) {
        ActorSystem<?> system = node.system();
        SharedTokens tokens = node.provide(
                SharedTokens.class,
                new SharedTokens(
                        onChange -> ConditionalEntries.start(system, SharedTokens.SET, onChange),
                        node.get(Sealer.class),
                        node.clock(),
                        (task, delay) -> node.clock().onDeadline(delay, task),
                        node.blocking()));
        node.snapshots().onRemoval(_ -> {
            if (Members.of(system).leads()) {
                tokens.retain(node.snapshots().current());
            }
        });
    }

    @Override
    public void addAdmin(AdminParts admin) {
        Snapshots snapshots = admin.get(Snapshots.class);
        admin.status()
                .add(
                        "credentials",
                        () -> CompletableFuture.completedFuture(
                                ofCredentials(snapshots.current().upstreams().values())));
    }

    private static List<Finding> ofCredentials(Collection<UpstreamPlan> upstreams) {
        List<Finding> found = new ArrayList<>();
        for (UpstreamPlan upstream : upstreams) {
            Optional.ofNullable(upstream.credentials())
                    .flatMap(UpstreamCredentials::failure)
                    .ifPresent(failure -> found.add(new Finding(
                            failure.critical() ? Finding.CRITICAL : Finding.WARNING,
                            "upstream",
                            upstream.name(),
                            failure.text(),
                            failure.since().truncatedTo(ChronoUnit.SECONDS).toString(),
                            "")));
        }
        return found;
    }
}
