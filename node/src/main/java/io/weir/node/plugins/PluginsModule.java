package io.weir.node.plugins;

import io.weir.config.model.GatewayConfig;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.policystate.ClusterPolicyStates;
import io.weir.node.state.Limiter;
import io.weir.node.state.PolicyStates;
import io.weir.policy.api.StagingException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;

/** Checks and measures plugins, and starts the state that policies share over all nodes. */
public final class PluginsModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        Plugins.registerMetrics(node.metrics());
        LoopWatch watch = new LoopWatch(
                NodeScope.of(node.system()).mailbox("weir-plugin-watch").scheduler(), node.clock());
        node.provide(LoopWatch.class, watch);
        node.addWarnings(watch::recent);
        ClusterPolicyStates states = new ClusterPolicyStates(
                node.system(),
                node.get(Limiter.Limiters.class),
                node.clock(),
                node.settings().dataDir());
        states.registerMetrics(node.metrics());
        node.provide(PolicyStates.class, states);
        // A revision that is decided is staged in any case, so that nodes can get a new jar one after the other.
        node.checkRevisions((document, decided) -> {
            Optional<String> mismatch = decided ? Optional.empty() : mismatch(node.system(), document);
            if (mismatch.isPresent()) {
                throw new StagingException(mismatch.get());
            }
        });
    }

    /** Why the members cannot use the configuration, if it uses a plugin. */
    public static Optional<String> mismatch(ActorSystem<?> system, GatewayConfig document) {
        if (Plugins.roles().isEmpty()) {
            return Optional.empty();
        }
        Map<String, Set<String>> roles = new HashMap<>();
        Members.of(system).expected().forEach(member -> roles.put(Members.name(member), member.getRoles()));
        return Plugins.mismatch(document, roles);
    }
}
