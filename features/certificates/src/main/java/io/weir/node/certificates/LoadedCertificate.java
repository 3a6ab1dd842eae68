package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.config.model.CertificateUses;
import io.weir.node.certificates.decide.Purposes;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.support.FileStamp;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificateRules;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A configured certificate as loaded on this node.
 *
 * @param material empty if ordered but not yet issued
 * @param since when it was read, uploaded or issued
 * @param marks file stamps taken before the last read
 * @param problem why the newest texts are not used, or a warning; empty if none
 * @param rejected whether the problem is that of a replacement
 * @param readAgain when its unchanged texts are read again, after a failure; otherwise {@link Instant#MAX}
 */
record LoadedCertificate(
        Certificate declared,
        Optional<CertificateMaterial> material,
        Instant since,
        Map<Path, FileStamp> marks,
        String problem,
        boolean rejected,
        Instant readAgain) {
    LoadedCertificate(
            Certificate declared,
            Optional<CertificateMaterial> material,
            Instant since,
            Map<Path, FileStamp> marks,
            String problem) {
        this(declared, material, since, marks, problem, false, Instant.MAX);
    }

    LoadedCertificate {
        marks = Map.copyOf(marks);
    }

    /** For a certificate that is not file-based. */
    static LoadedCertificate kept(
            Certificate declared, Optional<CertificateMaterial> material, Instant since, String problem) {
        return new LoadedCertificate(declared, material, since, Map.of(), problem);
    }

    /** Whether its files, which have these stamps now, must be read again. */
    boolean isStale(Map<Path, FileStamp> now, Instant time) {
        return !now.equals(marks) || !time.isBefore(readAgain);
    }

    /** Whether this one is within its validity period and {@code next} is not, so that it must not be replaced yet. */
    boolean isPreferredTo(LoadedCertificate next, Instant now) {
        return isValid(now) && !next.isValid(now);
    }

    /** Rejects a replacement that does not fit what this one is used for. */
    void requireFit(List<X509Certificate> next, CertificateUses uses, Instant now) throws UnusableCertificateException {
        Optional<String> objection =
                material.flatMap(current -> Purposes.of(uses, declared.name()).objection(current.chain(), next, now));
        if (objection.isPresent()) {
            throw new UnusableCertificateException("the new certificate " + objection.get());
        }
    }

    boolean isValid(Instant now) {
        return material.isPresent()
                && CertificateRules.validityProblem(material.get().chain(), now).isEmpty();
    }

    LoadedCertificate withProblem(String other) {
        return new LoadedCertificate(declared, material, since, marks, other, rejected, readAgain);
    }

    LoadedCertificate readAgainAt(Instant time) {
        return new LoadedCertificate(declared, material, since, marks, problem, rejected, time);
    }

    /**
     * Records a failed reload and keeps the last valid certificate.
     *
     * @param replacement false if the chain and the key are those in use
     */
    LoadedCertificate reloadFailed(Map<Path, FileStamp> now, String reason, boolean replacement) {
        return new LoadedCertificate(
                declared, material, since, now, reason, replacement && material.isPresent(), Instant.MAX);
    }

    /** A rejected replacement stays the problem. */
    LoadedCertificate withoutStaple(CertificateMaterial bare, String reason) {
        return new LoadedCertificate(
                declared, Optional.of(bare), since, marks, rejected ? problem : reason, rejected, readAgain);
    }

    CertificateFault fault(CertificateUses uses) {
        return material.flatMap(found -> Purposes.of(uses, declared.name()).problem(found.chain()))
                .map(CertificateFault::unfit)
                .orElse(CertificateFault.NONE)
                .and(rejected ? CertificateFault.notReplaced(problem) : CertificateFault.warning(problem));
    }
}
