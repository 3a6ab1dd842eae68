package io.weir.node.waf;

import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;
import java.util.List;

/** The real engine, which ends soon after its last use because no revision counts as live. */
public final class WafFakes implements FakeServices {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(Firewall.class, new Firewall(EngineProcess.LIBRARY, List::of));
    }
}
