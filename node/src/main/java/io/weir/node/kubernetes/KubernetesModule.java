package io.weir.node.kubernetes;

import io.weir.node.configuration.ConfigControl;
import io.weir.node.discovery.Pods;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.LocalSecrets;
import io.weir.node.status.ControllerStatus;
import io.weir.node.x509.UsedCertificates;
import java.util.Optional;

/** The Kubernetes controller. Unless it is enabled, none of its other classes is loaded. */
public final class KubernetesModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        if (node.settings().kubernetes().isEmpty()) {
            node.provide(Pods.class, Pods.NONE);
            node.provide(LocalSecrets.OfCluster.class, new LocalSecrets.OfCluster(LocalSecrets.NO_CLUSTER));
            node.provide(ControllerStatus.class, Optional::empty);
            return;
        }
        KubernetesWiring kubernetes = node.provide(
                KubernetesWiring.class,
                new KubernetesWiring(node.system(), node.settings(), node.snapshots(), node.get(Sealer.class)));
        node.provide(Pods.class, kubernetes::pods);
        node.provide(LocalSecrets.OfCluster.class, new LocalSecrets.OfCluster(kubernetes.secrets()));
        node.provide(ControllerStatus.class, kubernetes::problem);
        node.get(UsedCertificates.class).add(kubernetes::certificates);
        node.beforeFirstRevision(kubernetes::whenCaughtUp);
    }

    @Override
    public void open(NodeContext node) {
        if (node.settings().kubernetes().isPresent()) {
            KubernetesWiring kubernetes = node.get(KubernetesWiring.class);
            kubernetes.registerMetrics(node.metrics());
            kubernetes.open(node.get(ConfigControl.class));
        }
    }
}
