package io.weir.node.explain;

import io.weir.node.configuration.ConfigResource;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.ExplainService;

/** {@code weir explain} and {@code weir what-if}. */
public final class ExplainModule implements NodeModule {
    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new ExplainResource(admin.get(ExplainService.class), admin.get(ConfigResource.class)));
    }
}
