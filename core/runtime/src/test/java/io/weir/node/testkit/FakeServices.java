package io.weir.node.testkit;

import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.policy.api.testkit.LocalState;
import java.time.InstantSource;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stands in for the services that a feature's module would start. A feature's tests name their implementation in {@code
 * META-INF/services}, so a gateway in a test has the services of the features on its class path.
 */
public interface FakeServices {
    /** Adds new services, which no other gateway shares. */
    NodeServices addTo(NodeServices services);

    static NodeServices addAll(NodeServices core) {
        NodeServices all = core;
        for (FakeServices feature : ServiceLoader.load(FakeServices.class, FakeServices.class.getClassLoader())) {
            all = feature.addTo(all);
        }
        return all;
    }

    /** The state of policies, for one node. */
    static PolicyStates localStates() {
        Map<String, LocalState> states = new ConcurrentHashMap<>();
        return policy -> states.computeIfAbsent(policy.name(), _ -> new LocalState(InstantSource.system()));
    }
}
