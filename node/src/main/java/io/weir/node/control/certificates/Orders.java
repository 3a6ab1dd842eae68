package io.weir.node.control.certificates;

import io.weir.config.model.Certificate;
import io.weir.node.control.shared.Reach;
import io.weir.node.state.CertificateDesk;
import io.weir.node.state.CertificateMaterial;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reports and triggers ACME orders. Thread-safe, never blocks. */
public interface Orders {
    /** Empty for a certificate that does not use ACME. */
    Optional<CertificateDesk.Order> of(Certificate declared, Optional<CertificateMaterial> held);

    /** Requests a new order. Completes when the request is replicated. */
    CompletionStage<Reach> anew(String certificate);
}
