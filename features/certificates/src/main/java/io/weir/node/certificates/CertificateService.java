package io.weir.node.certificates;

import io.weir.config.model.GatewayConfig;
import io.weir.node.certificates.decide.OrderState.OrderPhase;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.Deadline;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists this node's certificates and manages those stored in the cluster. Never exposes keys. Thread-safe. */
public interface CertificateService {
    /** The configured certificates, then unused uploads; each group sorted by name. */
    List<Status> list();

    /** As {@link #list}, followed by those of the node's settings and the authorities that it trusts. */
    CompletionStage<List<Status>> listAll();

    Optional<Status> find(String name);

    /**
     * Stores or replaces a certificate cluster-wide.
     *
     * @param chain PEM
     * @param key PEM; may be the same text
     * @param ocsp DER; empty if none
     */
    CompletionStage<Outcome> upload(String name, String chain, String key, byte[] ocsp);

    /** Deletes an uploaded certificate. */
    CompletionStage<Outcome> remove(String name);

    /** Forces a prompt new order of an ACME certificate. */
    CompletionStage<Outcome> orderAnew(String name);

    /** Problems that clients would have with this configuration and the current certificates, one per line. */
    List<String> warnings(GatewayConfig document);

    /**
     * A certificate's state on this node.
     *
     * @param source e.g. {@code file:certs/shop.pem} or {@code uploaded}
     * @param chain leaf first; empty if none is usable
     * @param since when it was read, uploaded or issued
     * @param stapled whether an OCSP response is stapled
     * @param live whether the live configuration uses it
     * @param order present for ACME certificates
     * @param usedBy such as {@code upstream orders}
     * @param deadlines empty if nothing is usable
     */
    record Status(
            String name,
            String source,
            List<X509Certificate> chain,
            Optional<Instant> since,
            boolean stapled,
            boolean live,
            CertificateFault fault,
            Optional<Order> order,
            List<String> usedBy,
            List<Deadline> deadlines) {
        public Status {
            chain = List.copyOf(chain);
            usedBy = List.copyOf(usedBy);
            deadlines = List.copyOf(deadlines);
        }

        /** For one under {@code certificates}, which gets the full notice even if it is short-lived. */
        Status(
                String name,
                String source,
                List<X509Certificate> chain,
                Optional<Instant> since,
                boolean stapled,
                boolean live,
                CertificateFault fault,
                Optional<Order> order,
                List<String> usedBy) {
            this(
                    name,
                    source,
                    chain,
                    since,
                    stapled,
                    live,
                    fault,
                    order,
                    usedBy,
                    Deadline.ofChain(chain).stream()
                            .map(Deadline::withFullNotice)
                            .toList());
        }

        static Status of(UsedCertificate used) {
            return new Status(
                    used.name(),
                    used.source(),
                    used.chain(),
                    Optional.empty(),
                    false,
                    true,
                    used.fault(),
                    Optional.empty(),
                    used.usedBy(),
                    used.deadlines());
        }
    }

    /**
     * The replicated order status.
     *
     * @param failures attempts since the last success
     * @param last when the last attempt began, if any
     * @param next when the next is due
     * @param problem why the last one failed; empty if it did not
     */
    record Order(OrderPhase phase, int failures, Optional<Instant> last, Instant next, String problem) {}

    /** The result of a change. */
    sealed interface Outcome {
        /** @param everywhere whether every member has it on disk; the others get it when they can be reached */
        record Done(boolean everywhere) implements Outcome {}

        /** The certificate is unusable. The reason is worded to follow its name. */
        record Refused(String reason) implements Outcome {}

        /** The change conflicts with the live configuration. */
        record InUse(String reason) implements Outcome {}

        record Unknown() implements Outcome {}

        /** The node has no cluster secret. */
        record NoSecret(String what) implements Outcome {}

        /** No majority confirmed the change; it may still take effect. */
        record Unavailable(String reason) implements Outcome {}
    }
}
