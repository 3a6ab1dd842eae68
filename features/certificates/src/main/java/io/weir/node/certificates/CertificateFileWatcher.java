package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.node.certificates.ActiveCertificates.CertificateSet;
import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.support.FileStamp;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads changed files. Polling costs microseconds per file and, unlike kernel notifications, works with symlinks,
 * swapped directories and network file systems. Used by one thread.
 */
final class CertificateFileWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFileWatcher.class);

    /** The cause of a failure may lie outside of the files, as with a lack of file descriptors. */
    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);

    private final CertificateFiles files;
    private final ActiveCertificates active;
    private final InstantSource clock;
    private final AtomicLong failures = new AtomicLong();

    CertificateFileWatcher(CertificateFiles files, ActiveCertificates activeCertificates, InstantSource clock) {
        this.files = files;
        this.active = activeCertificates;
        this.clock = clock;
    }

    /** Failed reloads since startup. */
    long failures() {
        return failures.get();
    }

    void poll() {
        for (CertificateSet set : active.sets()) {
            for (LoadedCertificate held : set.all()) {
                if (held.declared().source() instanceof Certificate.Source.Pem pem) {
                    poll(held, pem);
                }
            }
        }
    }

    private void poll(LoadedCertificate held, Certificate.Source.Pem pem) {
        Map<Path, FileStamp> now = files.marks(pem);
        switch (held.step(now, clock.instant())) {
            case WAIT -> active.replace(held, held.seen(now));
            case READ -> read(held, pem, now);
            case REST -> {
                if (!held.changing().equals(now)) {
                    active.replace(held, held.seen(now));
                }
            }
        }
    }

    private void read(LoadedCertificate held, Certificate.Source.Pem pem, Map<Path, FileStamp> now) {
        String name = held.declared().name();
        Instant time = clock.instant();
        Instant validFrom = Instant.MAX;
        boolean renewed = true;
        try {
            CertificateTexts texts = files.read(pem);
            List<X509Certificate> chain = texts.assemble(name, time).chain();
            validFrom = ValidityPeriod.nextStart(chain, time);
            held.requireFit(chain, active.live().uses(), time);
            // A renewal does not wait for its OCSP response, but an unusable response does not replace a good one.
            renewed = held.material().filter(old -> old.chain().equals(chain)).isEmpty();
            CertificateMaterial read = renewed ? texts.assembleValid(name, time) : texts.validate(name, time);
            boolean same = ActiveCertificates.isSame(Optional.of(read), held.material());
            Optional<CertificateMaterial> material = same ? held.material() : Optional.of(read);
            Instant since = same ? held.since() : time;
            active.replace(
                    held, new LoadedCertificate(held.declared(), material, since, now, now, texts.warning(read, time)));
            if (!same) {
                LOG.info("certificate {}: its files have changed and are in use", name);
            }
        } catch (UnusableCertificateException e) {
            Instant retry = time.plus(RETRY_AFTER);
            active.replace(
                    held,
                    held.reloadFailed(now, e.reason(), renewed)
                            .readAgainAt(validFrom.isBefore(retry) ? validFrom : retry));
            if (now.equals(held.marks()) && e.reason().equals(held.problem())) {
                return;
            }
            failures.incrementAndGet();
            LOG.error(
                    "certificate {}: its files have changed and cannot be used: {}; the last good ones stay in use",
                    name,
                    e.reason());
        }
    }
}
