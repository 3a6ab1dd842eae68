package io.weir.node.tokens;

import io.weir.node.admin.AdminTokens;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;

/** The tokens of the admin API. */
public final class TokensModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        ClusterTokens tokens = node.provide(ClusterTokens.class, ClusterTokens.start(node.system()));
        node.provide(AdminTokens.class, tokens);
        node.readyWhen(tokens::caughtUp);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new TokenResource(
                admin.system(), admin.ports().tokens(), admin.ports().cluster()));
    }
}
