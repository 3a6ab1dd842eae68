package io.weir.node.telemetry;

import io.weir.config.formation.OtlpSettings;
import io.weir.node.certificates.PemText;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.UsedCertificates;
import io.weir.node.x509.decide.CertificateFault;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The files of {@code weir.otlp.tls} as they were when the exporters started, which never read them again. Immutable. */
final class OtlpCertificates implements UsedCertificates.Source {
    private static final String USER = "OpenTelemetry";

    private final Optional<Loaded> trust;
    private final Optional<Loaded> client;

    private record Loaded(Path file, List<X509Certificate> certificates) {
        static Loaded read(Path file) {
            try {
                return new Loaded(file, PemText.certificatesIn(OtlpExporters.pem("certificate", file)));
            } catch (IOException _) {
                return new Loaded(file, List.of());
            }
        }

        UsedCertificate compared(UsedCertificate inUse) {
            Loaded now = read(file);
            if (now.equals(this)) {
                return inUse;
            }
            return inUse.with(
                    now.certificates.isEmpty()
                            ? CertificateFault.notReplaced(file + " has no readable certificate")
                            : CertificateFault.warning("its file has changed, and is read only when the node starts"));
        }
    }

    /** All signals have the same files. Blocks. */
    OtlpCertificates(OtlpSettings settings) {
        Optional<OtlpSettings.Destination> any = Stream.of(settings.traces(), settings.metrics(), settings.logs())
                .flatMap(Optional::stream)
                .findFirst();
        trust = load(any.flatMap(OtlpSettings.Destination::trust));
        client = load(any.flatMap(OtlpSettings.Destination::certificate));
    }

    private static Optional<Loaded> load(Optional<Path> file) {
        return file.map(Loaded::read).filter(loaded -> !loaded.certificates.isEmpty());
    }

    @Override
    public List<UsedCertificate> read(Instant now) {
        List<UsedCertificate> all = new ArrayList<>();
        trust.ifPresent(one -> all.add(one.compared(UsedCertificate.ofTrust(
                "weir.otlp.tls.trust", "file:" + one.file, List.of(USER), one.certificates, now))));
        client.ifPresent(one -> all.add(one.compared(
                UsedCertificate.ofClient("weir.otlp.tls.certificate", "file:" + one.file, USER, one.certificates))));
        return all;
    }
}
