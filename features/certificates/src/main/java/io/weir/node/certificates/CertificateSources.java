package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.certificates.ClusterCertificateStore.StoredCertificate;
import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.Occasion;
import io.weir.node.support.FileStamp;
import io.weir.node.support.NodeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads certificates from their configured sources. Blocks. */
final class CertificateSources {
    private static final long BOUND_SECONDS = 5;
    private static final Logger LOG = LoggerFactory.getLogger(CertificateSources.class);

    private final CertificateFiles files;
    private final ClusterCertificateStore kept;
    private final NodeClock clock;

    CertificateSources(CertificateFiles files, ClusterCertificateStore kept, NodeClock clock) {
        this.files = files;
        this.kept = kept;
        this.clock = clock;
    }

    /** The cluster store for this source; empty if the cluster does not store it. */
    static Optional<Origin> origin(Certificate.Source source) {
        if (source instanceof Certificate.Source.Acme) {
            return Optional.of(Origin.ACME);
        }
        return source instanceof Certificate.Source.Uploaded ? Optional.of(Origin.UPLOADED) : Optional.empty();
    }

    /** Only a change is rejected for a certificate that is expired or not yet valid. */
    LoadedCertificate load(Certificate certificate, Occasion occasion) throws UnusableCertificateException {
        boolean anyDate = occasion != Occasion.CHANGE;
        LoadedCertificate held = certificate.source() instanceof Certificate.Source.Pem pem
                ? ofFiles(certificate, pem, anyDate)
                : kept(certificate, origin(certificate.source()).orElseThrow(), occasion);
        if (!held.problem().isEmpty()) {
            LOG.error("certificate {}: {}", certificate.name(), held.problem());
        }
        return held;
    }

    private LoadedCertificate ofFiles(Certificate certificate, Certificate.Source.Pem pem, boolean anyDate)
            throws UnusableCertificateException {
        Map<Path, FileStamp> marks = files.marks(pem);
        CertificateTexts texts = files.read(pem);
        Instant now = clock.instant();
        CertificateMaterial material =
                anyDate ? texts.assemble(certificate.name(), now) : texts.validate(certificate.name(), now);
        return new LoadedCertificate(certificate, Optional.of(material), now, marks, texts.warning(material, now))
                .readAgainAt(ValidityPeriod.nextStart(material.chain(), now));
    }

    private LoadedCertificate kept(Certificate certificate, Origin origin, Occasion occasion)
            throws UnusableCertificateException {
        String name = certificate.name();
        boolean ordered = certificate.source() instanceof Certificate.Source.Acme;
        if (ordered && !kept.isAvailable()) {
            throw new UnusableCertificateException(
                    "ACME requires a cluster secret to encrypt its keys. " + Sealer.NO_SECRET_MESSAGE);
        }
        if (occasion != Occasion.DECIDED && certificate.source() instanceof Certificate.Source.Acme acme) {
            files.require(acme);
        }
        refresh(origin, name);
        Optional<StoredCertificate> stored = kept.stored(origin, name);
        if (stored.isPresent()) {
            return kept(certificate, stored.get(), occasion != Occasion.CHANGE || ordered);
        }
        if (kept.isUnreadable(origin, name)) {
            throw new UnusableCertificateException(
                    "its stored data cannot be decrypted on this node; weir.cluster.secret-file must be the same on all nodes");
        }
        if (!ordered) {
            throw new UnusableCertificateException("it was not uploaded (PUT /v1/certificates/" + name + " first)");
        }
        return LoadedCertificate.kept(certificate, Optional.empty(), Instant.EPOCH, "");
    }

    /** Uses local state only. */
    LoadedCertificate kept(Certificate certificate, StoredCertificate stored, boolean anyDate)
            throws UnusableCertificateException {
        Instant now = clock.instant();
        CertificateTexts texts = stored.texts();
        CertificateMaterial material =
                anyDate ? texts.assemble(certificate.name(), now) : texts.validate(certificate.name(), now);
        return LoadedCertificate.kept(certificate, Optional.of(material), stored.since(), texts.warning(material, now))
                .readAgainAt(ValidityPeriod.nextStart(material.chain(), now));
    }

    /** A node that just joined may not have received the certificate yet. */
    private void refresh(Origin origin, String name) throws UnusableCertificateException {
        try {
            clock.orTimeout(kept.refresh(origin, name).thenApply(_ -> true), Duration.ofSeconds(BOUND_SECONDS))
                    .get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new UnusableCertificateException("the node is shutting down");
        } catch (ExecutionException | CompletionException _) {
            // Fall back to the local copy.
            LOG.warn("certificate {}: other nodes did not reply whether they have a newer one", name);
        }
    }
}
