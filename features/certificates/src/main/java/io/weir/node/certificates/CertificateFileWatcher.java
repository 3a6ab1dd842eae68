package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.node.certificates.ActiveCertificates.CertificateSet;
import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.support.FilePoller;
import io.weir.node.support.FileStamp;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reloads the certificates whose files have changed. Used by one thread. */
final class CertificateFileWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFileWatcher.class);

    /** The cause of a failure may lie outside of the files, as with a lack of file descriptors. */
    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);

    private final CertificateFiles files;
    private final ActiveCertificates active;
    private final InstantSource clock;
    private final FilePoller poller = FilePoller.prompt(Map.of(), Instant.EPOCH);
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

    /** Files are read only once two polls agree, because chain and key are not written atomically. */
    void poll() {
        Map<Certificate.Source.Pem, Map<Path, FileStamp>> marks = new HashMap<>();
        Map<Path, FileStamp> all = new HashMap<>();
        forEachFromFiles((_, pem) -> all.putAll(marks.computeIfAbsent(pem, files::marks)));
        poller.poll(all);
        forEachFromFiles((held, pem) -> {
            Map<Path, FileStamp> now = marks.get(pem);
            if (now != null
                    && held.isStale(now, clock.instant())
                    && now.keySet().stream().allMatch(file -> poller.quietPolls(file) > 0)) {
                read(held, pem, now);
            }
        });
    }

    private void forEachFromFiles(BiConsumer<LoadedCertificate, Certificate.Source.Pem> action) {
        for (CertificateSet set : active.sets()) {
            for (LoadedCertificate held : set.all()) {
                if (held.declared().source() instanceof Certificate.Source.Pem pem) {
                    action.accept(held, pem);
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
                    held, new LoadedCertificate(held.declared(), material, since, now, texts.warning(read, time)));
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
