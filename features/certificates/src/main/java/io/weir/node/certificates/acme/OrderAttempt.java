package io.weir.node.certificates.acme;

import io.weir.config.model.Certificate;
import io.weir.config.model.Certificate.Source.Acme;
import io.weir.node.certificates.ClusterCertificateStore;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.certificates.UnusableCertificateException;
import io.weir.node.certificates.decide.OrderState;
import io.weir.node.certificates.decide.OrderState.OrderFingerprint;
import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.support.NodeClock;
import io.weir.node.x509.decide.CertificateHosts;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One order attempt, from the due check to storing the certificate. Blocks; runs only on the order thread. */
final class OrderAttempt {
    private static final long TIMEOUT_SECONDS = 15;

    /** Intervals between requests for renewal information (RFC 9773 §4.3). */
    private static final Duration DEFAULT_CHECK = Duration.ofHours(6);

    private static final Duration MIN_CHECK = Duration.ofMinutes(1);
    private static final Duration MAX_CHECK = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(OrderAttempt.class);

    private final AcmeClient client;
    private final OrderHistory history;
    private final ClusterCertificateStore kept;
    private final NodeClock clock;
    private final DoubleSupplier jitter;
    /** When to request renewal information again, by certificate. */
    private final Map<String, Instant> nextChecks = new ConcurrentHashMap<>();

    /** @param jitter from 0 to 1 */
    OrderAttempt(
            AcmeClient client,
            OrderHistory courses,
            ClusterCertificateStore kept,
            NodeClock clock,
            DoubleSupplier jitter) {
        this.client = client;
        this.history = courses;
        this.kept = kept;
        this.clock = clock;
        this.jitter = jitter;
    }

    enum Outcome {
        /** Another node has already ordered it. */
        NOT_DUE,
        /** The start of the attempt could not be recorded. */
        NOT_TRIED,
        ISSUED,
        FAILED
    }

    /** When the next order is due, according to local state. */
    Instant due(String name, Acme terms, @Nullable CertificateMaterial held) {
        return due(history.get(name), terms, Optional.ofNullable(held));
    }

    private static Instant due(OrderState course, Acme terms, Optional<CertificateMaterial> held) {
        boolean covers = held.isPresent()
                && terms.hosts().stream()
                        .allMatch(CertificateHosts.of(held.get().leaf())::covers);
        return course.due(
                OrderFingerprint.of(terms), held.map(material -> ValidityPeriod.of(material.chain())), covers);
    }

    /** Why a certificate that is still missing is not ordered now. A pause after failures outlasts a restart. */
    Optional<String> pause(String name, Acme terms) {
        OrderState course = history.get(name);
        Instant due = due(course, terms, Optional.empty());
        if (course.failures() == 0 || !due.isAfter(clock.instant())) {
            return Optional.empty();
        }
        return Optional.of("the next order is at " + due.truncatedTo(ChronoUnit.SECONDS) + ", because the last one "
                + (course.ordering() ? "did not finish" : "failed: " + course.problem())
                + ". To try again now, run: weir cert order " + name);
    }

    /** Whether it is time for {@link #checkRenewal}. */
    boolean isCheckDue(String name) {
        return !nextChecks.getOrDefault(name, Instant.EPOCH).isAfter(clock.instant());
    }

    /** Records when the server wants the certificate renewed, which is early before it revokes it. */
    void checkRenewal(String name, Acme terms) throws InterruptedException {
        Instant now = clock.instant();
        nextChecks.put(name, now.plus(DEFAULT_CHECK));
        try {
            Optional<CertificateMaterial> held = kept.get(Origin.ACME, name);
            Optional<AcmeClient.RenewalAdvice> advice = held.isEmpty()
                    ? Optional.empty()
                    : client.renewalAdvice(terms, held.get().leaf());
            if (advice.isEmpty()) {
                return;
            }
            advice.get()
                    .retryAfter()
                    .ifPresent(at -> nextChecks.put(name, clamp(at, now.plus(MIN_CHECK), now.plus(MAX_CHECK))));
            OrderState before = history.fetch(name);
            OrderState after = before.withSuggestion(advice.get().renewal());
            if (!after.equals(before)) {
                history.put(name, after);
                LOG.info(
                        "certificate {}: the server suggests renewal at {}",
                        name,
                        advice.get().renewal());
            }
        } catch (OrderFailure e) {
            LOG.warn("certificate {}: no renewal information: {}", name, e.reason());
        } catch (UnusableCertificateException e) {
            LOG.error("certificate {}: its stored data cannot be used: {}", name, e.reason());
        }
    }

    private static Instant clamp(Instant time, Instant min, Instant max) {
        return time.isBefore(min) ? min : time.isAfter(max) ? max : time;
    }

    /** Orders unless another node has done so meanwhile. Does nothing without a majority. */
    Outcome order(Certificate certificate, Acme terms) throws InterruptedException {
        String name = certificate.name();
        try {
            OrderState course = history.fetch(name);
            await(clock, kept.refresh(Origin.ACME, name));
            if (kept.isUnreadable(Origin.ACME, name)) {
                throw new OrderFailure("its stored data cannot be decrypted with the cluster secret of this node");
            }
            if (due(course, terms, kept.get(Origin.ACME, name)).isAfter(clock.instant())) {
                return Outcome.NOT_DUE;
            }
            return attempt(name, terms, course);
        } catch (OrderFailure e) {
            LOG.warn("certificate {}: cannot be ordered now: {}", name, e.reason());
        } catch (UnusableCertificateException e) {
            LOG.error("certificate {}: its stored data cannot be used: {}", name, e.reason());
        }
        return Outcome.NOT_TRIED;
    }

    private Outcome attempt(String name, Acme terms, OrderState course) throws OrderFailure, InterruptedException {
        OrderState begun = course.begin(OrderFingerprint.of(terms), clock.instant(), jitter.getAsDouble());
        history.put(name, begun);
        try {
            return order(name, terms, begun);
        } catch (InterruptedException e) {
            LOG.info("certificate {}: its order is left to another node", name);
            history.putAsync(name, course);
            throw e;
        }
    }

    /** Removes obsolete state of certificates that are no longer configured. */
    void cleanUp(Set<String> declared) {
        nextChecks.keySet().retainAll(declared);
        for (String name : history.names()) {
            if (!declared.contains(name)) {
                Optional<ValidityPeriod> held = held(name);
                if (history.get(name).isObsolete(held, clock.instant())) {
                    LOG.info("certificate {}: expired and no longer configured; removed", name);
                    kept.remove(Origin.ACME, name);
                    history.forget(name);
                }
            }
        }
    }

    private Optional<ValidityPeriod> held(String name) {
        try {
            return kept.get(Origin.ACME, name).map(material -> ValidityPeriod.of(material.chain()));
        } catch (UnusableCertificateException _) {
            return Optional.empty();
        }
    }

    private Outcome order(String name, Acme terms, OrderState begun) throws InterruptedException {
        LOG.info("certificate {}: ordering it for {} from {}", name, terms.hosts(), terms.directory());
        try {
            AcmeClient.Issued issued =
                    client.order(terms, kept.get(Origin.ACME, name).map(CertificateMaterial::leaf));
            await(clock, kept.store(Origin.ACME, name, issued.chain(), issued.key(), new byte[0]));
            ValidityPeriod validity =
                    ValidityPeriod.of(kept.get(Origin.ACME, name).orElseThrow().chain());
            history.put(name, begun.succeeded(OrderFingerprint.of(terms), clock.instant(), validity));
            LOG.info(
                    "certificate {}: issued, valid until {}; renewal starts at {}",
                    name,
                    validity.until(),
                    validity.renewal());
            nextChecks.remove(name);
            return Outcome.ISSUED;
        } catch (OrderFailure e) {
            return failed(name, begun.failed(clock.instant(), e.reason(), e.retryAfter(), jitter.getAsDouble()));
        } catch (UnusableCertificateException e) {
            String why = "the issued certificate cannot be used: " + e.reason();
            return failed(name, begun.failed(clock.instant(), why, Optional.empty(), jitter.getAsDouble()));
        } catch (RuntimeException e) {
            LOG.error("certificate {}: ordering it failed unexpectedly", name, e);
            String why = "an unexpected error, which is in the log of the node that ordered it";
            return failed(name, begun.failed(clock.instant(), why, Optional.empty(), jitter.getAsDouble()));
        }
    }

    private Outcome failed(String name, OrderState course) throws InterruptedException {
        LOG.error(
                "certificate {}: not issued: {}; {}; attempt {}, next at {}",
                name,
                course.problem(),
                held(name).isPresent() ? "the previous one stays in use" : "its hosts have no certificate yet",
                course.failures(),
                course.notBefore());
        try {
            history.put(name, course);
        } catch (OrderFailure e) {
            LOG.warn("certificate {}: the failure could not be recorded: {}", name, e.reason());
        }
        return Outcome.FAILED;
    }

    /**
     * Waits for a cluster operation, on the order thread only.
     *
     * @throws OrderFailure if the other nodes do not confirm it
     */
    static <T> T await(NodeClock clock, CompletionStage<T> stage) throws OrderFailure, InterruptedException {
        try {
            return clock.orTimeout(stage.thenApply(result -> result), Duration.ofSeconds(TIMEOUT_SECONDS))
                    .get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new OrderFailure("the other nodes do not reply");
            }
            if (e.getCause() instanceof NotReplicatedException) {
                throw new OrderFailure("most of the other nodes do not reply");
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
