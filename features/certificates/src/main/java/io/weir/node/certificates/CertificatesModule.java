package io.weir.node.certificates;

import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.HttpCalls;
import java.util.concurrent.CompletableFuture;

/** Renews and manages certificates. The data plane needs them earlier, so the node starts their {@link CertificateWiring}. */
public final class CertificatesModule implements NodeModule {
    @Override
    public void open(NodeContext node) {
        node.provide(
                CertificateService.class,
                node.get(CertificateWiring.class)
                        .open(node.system(), node.snapshots(), node.get(HttpCalls.class), node.metrics()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        CertificateService certificates = admin.get(CertificateService.class);
        admin.add(new CertificateResource(admin.system(), certificates, admin.config()));
        admin.changes().addWarnings((before, next) -> certificates.warnings(next));
        admin.status()
                .add(
                        "certificates",
                        () -> CompletableFuture.completedFuture(certificates.list().stream()
                                .flatMap(certificate ->
                                        CertificateFindings.ofCertificate(
                                                certificate, admin.clock().instant())
                                                .stream())
                                .toList()));
    }
}
