package io.weir.node.admin;

import io.weir.node.state.CoreModule;
import io.weir.node.state.NodeServices;
import io.weir.node.support.Metrics;
import io.weir.policy.api.PolicyModule;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/** A built-in policy module that also has services, metrics or admin resources. */
public interface NodeModule extends CoreModule {
    static List<NodeModule> all() {
        return PolicyModule.all().stream()
                .filter(NodeModule.class::isInstance)
                .map(NodeModule.class::cast)
                .toList();
    }

    /**
     * Called once, before the node joins.
     *
     * @return the given services, and those that the module adds for its filters and resources
     */
    default NodeServices start(ActorSystem<?> system, NodeServices node, Metrics metrics) {
        return node;
    }

    /** Called once, when the admin API opens. */
    default List<AdminExtension> resources(ActorSystem<?> system, NodeServices node, ConfigService config) {
        return List.of();
    }
}
