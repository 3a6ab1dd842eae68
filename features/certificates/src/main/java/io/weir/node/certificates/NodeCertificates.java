package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.node.certificates.ActiveCertificates.CertificateSet;
import io.weir.node.certificates.CertificateTexts.OcspResponse;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.state.Certificates;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Occasion;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.PeriodicWork;
import io.weir.node.x509.ExpiryLog;
import io.weir.node.x509.RevocationLists;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificateHosts;
import io.weir.node.x509.decide.CertificateRules;
import io.weir.node.x509.decide.Deadline;
import io.weir.node.x509.decide.ExpiryLevel;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's certificates, loaded when a revision is staged and reloaded when their sources change. */
public final class NodeCertificates implements Certificates, AutoCloseable {
    /** A changed file is in use after at most two polls. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(400);

    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    private final ActiveCertificates active = new ActiveCertificates();
    private final LocalSecrets secrets;
    private final CertificateSources sources;
    private final AcmeChallenges challenges;
    private final CertificateFileWatcher files;
    private final StoreWatch kept;
    private final ExpiryWatch expiry;
    private final NodeClock clock;
    private long nextExpiryNanos;
    /** Certificates of a revision that is live in the cluster but not yet on this node. */
    private volatile Map<String, LoadedCertificate> awaited = Map.of();

    private final ScheduledExecutorService watching;
    private final OnDemandTask timer;

    private NodeCertificates(
            LocalSecrets secrets,
            ClusterCertificateStore keeping,
            AcmeChallenges challenges,
            NodeClock clock,
            PeriodicWork timers) {
        CertificateFiles texts = new CertificateFiles(secrets);
        this.sources = new CertificateSources(texts, keeping, clock);
        this.secrets = secrets;
        this.challenges = challenges;
        this.nextExpiryNanos = clock.nanos();
        this.clock = clock;
        this.files = new CertificateFileWatcher(texts, active, clock);
        this.kept = new StoreWatch(keeping, sources, active);
        this.expiry = new ExpiryWatch(active, clock);
        this.watching = Executors.newSingleThreadScheduledExecutor(Daemons.named("weir-certificates"));
        this.timer = new OnDemandTask(
                "certificate-files", POLL_INTERVAL, OnDemandTask.Scheduler.of(watching, timers), this::poll);
    }

    /** Watches files and the cluster store until closed. */
    public static NodeCertificates start(
            LocalSecrets secrets,
            ClusterCertificateStore keeping,
            AcmeChallenges challenges,
            NodeClock clock,
            PeriodicWork timers) {
        NodeCertificates certificates = new NodeCertificates(secrets, keeping, challenges, clock, timers);
        ScheduledExecutorService thread = certificates.watching;

        keeping.onChange((_, _) -> {
            if (!thread.isShutdown()) {
                thread.execute(certificates::poll);
            }
        });
        return certificates;
    }

    /** Returns whether there are files to watch. */
    private boolean poll() {
        List<LoadedCertificate> all =
                active.sets().stream().flatMap(set -> set.all().stream()).toList();
        long now = clock.nanos();
        try {
            files.poll();
            kept.look(clock.instant());
            if (now - nextExpiryNanos >= 0) {
                nextExpiryNanos = now + EXPIRY_INTERVAL.toNanos();
                expiry.look();
            }
        } catch (RuntimeException e) {
            LOG.error("Checking the certificate files failed", e);
        }
        if (!all.isEmpty()) {
            timer.wakeAfter(EXPIRY_INTERVAL);
        }
        return all.stream()
                .anyMatch(held ->
                        held.declared().source() instanceof Certificate.Source.Pem && !isConstant(held.declared()));
    }

    /** Whether it comes from references whose content never changes. */
    private static boolean isConstant(Certificate certificate) {
        return certificate.source() instanceof Certificate.Source.Pem pem
                && pem.chain().kind() == SecretRef.Kind.SECRET
                && pem.key().kind() == SecretRef.Kind.SECRET
                && pem.ocsp().isEmpty();
    }

    /** The certificates of a staged revision. Exactly one of the two methods is called. */
    public interface Staged {
        /** Makes them live. Called before the rest of the revision is activated. */
        void activate();

        void discard();
    }

    /**
     * Loads the certificates of {@code document}, blocking on files and other nodes. Until the revision is activated or
     * discarded, {@link #current} returns those whose names are not in the live configuration.
     *
     * @throws StagingException naming the first unusable certificate and the cause
     */
    public Staged stage(GatewayConfig document, Occasion occasion) {
        Map<String, LoadedCertificate> loaded = new LinkedHashMap<>();
        Optional<String> failure = Optional.empty();
        CertificateUses uses = CertificateUses.of(document);
        Map<Certificate, LoadedCertificate> unchanged = new HashMap<>();
        active.live().all().stream()
                .filter(held -> isConstant(held.declared()))
                .forEach(held -> unchanged.put(held.declared(), held));
        for (Certificate certificate : document.certificates()) {
            String name = certificate.name();
            try {
                LoadedCertificate held = unchanged.get(certificate);
                loaded.put(name, held == null ? load(certificate, uses, occasion) : held);
            } catch (UnusableCertificateException e) {
                loaded.put(name, LoadedCertificate.kept(certificate, Optional.empty(), Instant.EPOCH, e.reason()));
                failure = failure.or(() -> Optional.of("certificate " + name + ": " + e.reason()));
            }
        }
        if (occasion == Occasion.DECIDED) {
            awaited = Map.copyOf(loaded);
        }
        if (failure.isPresent()) {
            throw new StagingException(failure.get());
        }
        CertificateSet set = new CertificateSet(loaded, uses);
        active.stage(set);
        timer.wake();
        return new Staged() {
            @Override
            public void activate() {
                active.activate(set);
                awaited = Map.of();
                timer.wake();
            }

            @Override
            public void discard() {
                active.discard(set);
            }
        };
    }

    /** One that the change does not touch never rejects it. If it is unusable now, the live one stays, as it would without the change. */
    private LoadedCertificate load(Certificate certificate, CertificateUses uses, Occasion occasion)
            throws UnusableCertificateException {
        LoadedCertificate held = active.live().get(certificate.name());
        if (held == null || !held.declared().equals(certificate)) {
            LoadedCertificate other = sources.load(certificate, occasion);
            if (held != null && occasion == Occasion.CHANGE) {
                requireFit(held, other, uses, clock.instant());
            }
            return other;
        }
        try {
            LoadedCertificate next = sources.load(certificate, occasion);
            requireFit(held, next, uses, clock.instant());
            return held.isPreferredTo(next, clock.instant()) ? held : next;
        } catch (UnusableCertificateException _) {
            return held;
        }
    }

    private static void requireFit(LoadedCertificate held, LoadedCertificate next, CertificateUses uses, Instant now)
            throws UnusableCertificateException {
        if (next.material().isPresent()) {
            held.requireFit(next.material().get().chain(), uses, now);
        }
    }

    /**
     * Tries the certificates, authorities and revocation lists that come from one of the given references, and changes nothing. Blocks.
     *
     * @throws StagingException naming the first unusable one and the cause
     */
    public void check(GatewayConfig document, Predicate<SecretRef> isNew) {
        CertificateUses uses = CertificateUses.of(document);
        for (Certificate certificate : document.certificates()) {
            if (certificate.source() instanceof Certificate.Source.Pem pem
                    && (isNew.test(pem.chain()) || isNew.test(pem.key()))) {
                check(certificate.name(), pem, uses);
            }
        }
        uses.trusted().forEach((trust, users) -> {
            try {
                if (isNew.test(trust)) {
                    TlsContexts.certificates(secrets.read(trust), trust.toString());
                }
            } catch (IOException e) {
                throw new StagingException(users.getFirst() + ": " + e.getMessage());
            }
        });
        uses.revocations().forEach((file, use) -> {
            if (isNew.test(file)) {
                check(file, use);
            }
        });
    }

    /** All that {@link #check} may read. */
    public static Set<SecretRef> references(GatewayConfig document) {
        CertificateUses uses = CertificateUses.of(document);
        Set<SecretRef> all = new HashSet<>(uses.trusted().keySet());
        all.addAll(uses.revocations().keySet());
        for (Certificate certificate : document.certificates()) {
            if (certificate.source() instanceof Certificate.Source.Pem pem) {
                all.add(pem.chain());
            }
        }
        return all;
    }

    private void check(SecretRef file, CertificateUses.Revocations use) {
        String place = use.users().getFirst() + ": " + file + ": ";
        try {
            List<X509Certificate> signers = new ArrayList<>();
            for (SecretRef trust : use.trust()) {
                signers.addAll(TlsContexts.certificates(secrets.read(trust), trust.toString()));
            }
            for (Deadline list : RevocationLists.deadlines(RevocationLists.parse(secrets.read(file), signers))) {
                if (list.end().isBefore(clock.instant())) {
                    throw new StagingException(place + "has a revocation list that expired at " + list.end()
                            + ", so all clients of its authority would be rejected (expected a current list)");
                }
            }
        } catch (IOException e) {
            throw new StagingException(place + e.getMessage());
        }
    }

    private void check(String name, Certificate.Source.Pem pem, CertificateUses uses) {
        Instant now = clock.instant();
        try {
            CertificateMaterial next = new CertificateFiles(secrets).read(pem).assembleValid(name, now);
            LoadedCertificate held = active.live().get(name);
            if (held != null) {
                held.requireFit(next.chain(), uses, now);
            }
        } catch (UnusableCertificateException e) {
            throw new StagingException("certificate " + name + ": " + e.reason());
        }
    }

    /** Rejects an upload that does not fit what the live certificate of that name is used for. */
    void requireFit(String name, CertificateTexts upload) throws UnusableCertificateException {
        CertificateSet live = active.live();
        LoadedCertificate held = live.get(name);
        if (held != null) {
            Instant now = clock.instant();
            held.requireFit(upload.assemble(name, now).chain(), live.uses(), now);
        }
    }

    /** Those of the live configuration. */
    CertificateUses uses() {
        return active.live().uses();
    }

    /** Certificates of the cluster's live configuration, even if this node cannot apply it. */
    Collection<LoadedCertificate> live() {
        Map<String, LoadedCertificate> all = new LinkedHashMap<>(awaited);
        for (LoadedCertificate used : active.live().all()) {
            all.merge(
                    used.declared().name(),
                    used,
                    (newer, _) -> newer.problem().isEmpty() ? used : used.withProblem(newer.problem()));
        }
        return List.copyOf(all.values());
    }

    /** A warning for each certificate of the configuration that is live and has expired, or is not valid yet. */
    List<String> outOfDate(GatewayConfig document) {
        List<String> lines = new ArrayList<>();
        for (Certificate certificate : document.certificates()) {
            Optional.ofNullable(active.live().get(certificate.name()))
                    .filter(held -> held.declared().equals(certificate))
                    .flatMap(LoadedCertificate::material)
                    .flatMap(material -> CertificateRules.validityProblem(material.chain(), clock.instant()))
                    .ifPresent(problem -> lines.add("certificate " + certificate.name() + ": " + problem));
        }
        return lines;
    }

    /** Automatically renewed certificates approach expiry without needing operator action. */
    private static boolean isRenewedInTime(LoadedCertificate held, CertificateMaterial material, Instant now) {
        return held.declared().source() instanceof Certificate.Source.Acme
                && now.isBefore(ValidityPeriod.of(material.chain()).overdue());
    }

    /** By name, whether a live certificate is renewed by ACME and not overdue. */
    public Map<String, Boolean> renewedInTime() {
        Map<String, Boolean> all = new LinkedHashMap<>();
        for (LoadedCertificate held : live()) {
            held.material()
                    .ifPresent(material -> all.put(material.name(), isRenewedInTime(held, material, clock.instant())));
        }
        return all;
    }

    /** By name, whether a live certificate has a critical fault. */
    Map<String, Boolean> unusable() {
        Map<String, Boolean> all = new LinkedHashMap<>();
        live().forEach(held -> all.put(held.declared().name(), fault(held).critical()));
        return all;
    }

    /** One that is not valid yet is critical, unless its listeners have valid ones for all its names. */
    CertificateFault fault(LoadedCertificate held) {
        CertificateUses uses = uses();
        CertificateFault fault = held.fault(uses);
        Instant now = clock.instant();
        List<X509Certificate> chain =
                held.material().map(CertificateMaterial::chain).orElse(List.of());
        Instant start = ValidityPeriod.nextStart(chain, now);
        if (start.equals(Instant.MAX) || held.isValid(now)) {
            return fault;
        }
        String name = held.declared().name();
        boolean presented = uses.asClient().containsKey(name)
                || uses.asServer().getOrDefault(name, List.of()).stream()
                        .anyMatch(listener -> !hasValidFor(listener, CertificateHosts.of(chain.getFirst()), now));
        return presented ? fault.and(CertificateFault.unfit("peers reject it until " + start)) : fault;
    }

    private boolean hasValidFor(String listener, CertificateHosts wanted, Instant now) {
        CertificateSet live = active.live();
        List<CertificateHosts> valid = live.all().stream()
                .filter(one -> one.isValid(now)
                        && live.uses()
                                .asServer()
                                .getOrDefault(one.declared().name(), List.of())
                                .contains(listener))
                .flatMap(one -> one.material().stream())
                .map(material -> CertificateHosts.of(material.leaf()))
                .toList();
        return !valid.isEmpty()
                && wanted.all().stream().allMatch(host -> valid.stream().anyMatch(one -> one.covers(host)));
    }

    /** Days until each live certificate's chain expires, by name; negative once expired. */
    public Map<String, Double> daysLeft() {
        Map<String, Double> days = new LinkedHashMap<>();
        for (LoadedCertificate held : live()) {
            held.material()
                    .ifPresent(material -> days.put(
                            material.name(), ExpiryLevel.daysLeft(ExpiryLevel.end(material.chain()), clock.instant())));
        }
        return days;
    }

    /** Failed file reloads since startup. */
    public long failures() {
        return files.failures();
    }

    @Override
    public @Nullable CertificateMaterial current(String name) {
        return active.current(name);
    }

    @Override
    public void onChange(Consumer<String> listener) {
        active.onChange(listener);
    }

    @Override
    public @Nullable String httpChallenge(String token) {
        return challenges.http(token);
    }

    @Override
    public @Nullable CertificateMaterial tlsChallenge(String host) {
        return challenges.tls(host);
    }

    @Override
    public void close() {
        watching.shutdownNow();
    }

    /** Applies changes from the cluster store. Used by one thread. */
    private static final class StoreWatch {
        private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);

        private final ClusterCertificateStore kept;
        private final CertificateSources sources;
        private final ActiveCertificates activeCertificates;

        StoreWatch(ClusterCertificateStore kept, CertificateSources sources, ActiveCertificates activeCertificates) {
            this.kept = kept;
            this.sources = sources;
            this.activeCertificates = activeCertificates;
        }

        void look(Instant now) {
            for (CertificateSet set : activeCertificates.sets()) {
                for (LoadedCertificate held : set.all()) {
                    CertificateSources.origin(held.declared().source()).ifPresent(origin -> look(held, origin, now));
                }
            }
        }

        private void look(LoadedCertificate held, Origin origin, Instant now) {
            String name = held.declared().name();
            try {
                if (kept.isUnreadable(origin, name)) {
                    throw new UnusableCertificateException(
                            "it cannot be decrypted with the cluster secret of this node");
                }
                Optional<Instant> since = kept.since(origin, name);
                if (since.isEmpty()) {
                    return;
                }
                boolean renewed = held.material().isEmpty() || !since.get().equals(held.since());
                if (!renewed && now.isBefore(held.readAgain())) {
                    return;
                }
                LoadedCertificate next =
                        sources.kept(held.declared(), kept.stored(origin, name).orElseThrow(), true);
                requireFit(held, next, activeCertificates.live().uses(), now);
                if (!held.isPreferredTo(next, now)) {
                    activeCertificates.replace(held, next);
                    LOG.info("certificate {}: {}", name, renewed ? "renewed" : "has become valid");
                }
            } catch (UnusableCertificateException e) {
                if (!held.problem().equals(e.reason())) {
                    activeCertificates.replace(held, held.reloadFailed(held.marks(), e.reason(), true));
                    LOG.error(
                            "certificate {}: the new one cannot be used: {}; the last good one stays",
                            name,
                            e.reason());
                }
            }
        }
    }

    /** Warns once when a certificate nears expiry, and stops stapling stale OCSP responses. Used by one thread. */
    static final class ExpiryWatch {
        private static final Logger LOG = LoggerFactory.getLogger(ExpiryWatch.class);

        private final ActiveCertificates activeCertificates;
        private final InstantSource clock;
        private Map<String, ExpiryLog> logs = new HashMap<>();

        ExpiryWatch(ActiveCertificates activeCertificates, InstantSource clock) {
            this.activeCertificates = activeCertificates;
            this.clock = clock;
        }

        void look() {
            Instant now = clock.instant();
            Map<String, ExpiryLog> next = new HashMap<>();
            for (LoadedCertificate held : activeCertificates.live().all()) {
                held.material().ifPresent(material -> {
                    String name = held.declared().name();
                    ExpiryLog log = logs.getOrDefault(name, new ExpiryLog(LOG, name));
                    Instant end = ExpiryLevel.end(material.chain());
                    log.check(
                            end,
                            isRenewedInTime(held, material, now) ? ExpiryLevel.FINE : ExpiryLevel.of(end, now),
                            now);
                    next.put(name, log);
                    lookAtStaple(held, material, now);
                });
            }
            logs = next;
        }

        private void lookAtStaple(LoadedCertificate held, CertificateMaterial material, Instant now) {
            if (material.ocsp().length == 0) {
                return;
            }
            try {
                OcspResponse response = OcspResponse.read(material.ocsp(), material.leaf(), "its OCSP response");
                if (now.isAfter(response.until())) {
                    String problem = "its OCSP response is too old and no longer stapled";
                    LOG.warn("certificate {}: {}", material.name(), problem);
                    CertificateMaterial bare =
                            new CertificateMaterial(material.name(), material.chain(), material.key(), new byte[0]);
                    activeCertificates.replace(held, held.withoutStaple(bare, problem));
                }
            } catch (UnusableCertificateException e) {
                throw new IllegalStateException("a validated certificate cannot be parsed", e);
            }
        }
    }
}
