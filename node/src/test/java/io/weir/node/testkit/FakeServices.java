package io.weir.node.testkit;

import io.weir.node.state.NodeServices;
import java.util.ServiceLoader;

/**
 * Stands in for the services that a feature's module would start. A feature's tests name their implementation in {@code
 * META-INF/services}, so a gateway in a test has the services of the features on its class path.
 */
public interface FakeServices {
    /** Adds new services, which no other gateway shares. */
    NodeServices addTo(NodeServices services);

    static NodeServices addAll(NodeServices core) {
        NodeServices all = core;
        for (FakeServices feature : ServiceLoader.load(FakeServices.class)) {
            all = feature.addTo(all);
        }
        return all;
    }
}
