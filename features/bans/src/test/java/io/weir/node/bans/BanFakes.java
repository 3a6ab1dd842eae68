package io.weir.node.bans;

import io.weir.node.admin.FakeNode;
import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;

/** The bans of a single node, whose time stands still. */
public final class BanFakes implements FakeServices, FakeNode.Feature {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(Bans.class, new SimulatedBans(0).start("node-1"));
    }

    @Override
    public void addTo(FakeNode node) {
        node.provide(Bans.class, new SimulatedBans(0).start("node-1"));
    }
}
