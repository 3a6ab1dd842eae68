package io.weir.node.certificates;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigChecker;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.membership.ClusterTls;
import io.weir.node.state.HttpCalls;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.ConfigFiles;
import java.util.List;

/** Renews and manages certificates. The data plane needs them earlier, so the node starts their {@link CertificateWiring}. */
public final class CertificatesModule implements NodeModule {
    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return new ConfigChecker.Findings(CertificateCheck.mistakes(configuration, files), List.of());
    }

    @Override
    public void open(NodeContext node) {
        CertificateWiring wiring = node.get(CertificateWiring.class);
        UsedCertificates used = node.get(UsedCertificates.class);
        used.add(wiring.trustFiles(node.settings()));
        node.snapshots().onActivate(_ -> used.read());
        CertificateService own = node.provide(
                CertificateService.class,
                wiring.open(node.system(), node.snapshots(), node.get(HttpCalls.class), used, node.metrics()));
        NodeAcceptance acceptance =
                new NodeAcceptance(node.calls(), () -> ClusterTls.find(node.system()), node.blocking());
        node.provide(CertificateReports.class, new ClusterCertificateReports(node.calls(), own, acceptance));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        CertificateService certificates = admin.get(CertificateService.class);
        admin.add(new CertificateResource(admin.system(), certificates, admin.config()));
        admin.changes().addWarnings((_, next) -> certificates.warnings(next));
        admin.status().add("certificates", admin.get(CertificateReports.class)::findings);
    }
}
