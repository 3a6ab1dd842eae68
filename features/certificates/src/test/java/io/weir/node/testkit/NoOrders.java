package io.weir.node.testkit;

import io.weir.config.model.Certificate;
import io.weir.node.certificates.CertificateManager.CertificateOrders;
import io.weir.node.certificates.CertificateService;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Nothing is ordered. */
public final class NoOrders implements CertificateOrders {
    @Override
    public Optional<CertificateService.Order> of(Certificate declared, Optional<CertificateMaterial> held) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<WriteQuorum> renew(String certificate) {
        return CompletableFuture.completedFuture(WriteQuorum.EVERY_NODE);
    }
}
