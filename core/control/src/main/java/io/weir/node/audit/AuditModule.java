package io.weir.node.audit;

import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import java.io.IOException;

/** The audit log. */
public final class AuditModule implements NodeModule {
    @Override
    public void start(NodeContext node) throws IOException {
        node.provide(
                ClusterAudit.class,
                ClusterAudit.start(
                        node.system(), node.settings().name(), node.settings().dataDir()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new AuditResource(admin.ports().audit()));
    }
}
