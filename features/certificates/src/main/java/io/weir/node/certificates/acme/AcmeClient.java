package io.weir.node.certificates.acme;

import static io.weir.config.model.Certificate.Challenge.DNS_PERSIST_01;

import io.weir.config.model.Certificate.AcmeKey;
import io.weir.config.model.Certificate.DnsUpdates;
import io.weir.config.model.Certificate.Source.Acme;
import io.weir.node.certificates.AcmeChallenges;
import io.weir.node.hosts.IrregularHosts;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.support.NodeClock;
import io.weir.node.x509.decide.CertificateHosts;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.security.KeyPair;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bouncycastle.asn1.x509.Extension;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Identifier;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.OrderBuilder;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.challenge.TlsAlpn01Challenge;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a complete ACME order for one certificate. Blocks, possibly for minutes. */
final class AcmeClient {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeClient.class);

    private static final int SHARE_OF_A_HOST = 12;
    private static final Set<Status> JUDGED =
            EnumSet.of(Status.VALID, Status.INVALID, Status.DEACTIVATED, Status.EXPIRED, Status.REVOKED);
    private static final Set<Status> READY = EnumSet.of(Status.READY, Status.VALID, Status.INVALID);
    private static final Set<Status> COMPLETE = EnumSet.of(Status.VALID, Status.INVALID);
    private static final Duration FIRST_POLL_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_POLL_DELAY = Duration.ofSeconds(5);
    private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(30);

    private final AcmeAccounts accounts;
    private final NodeClock clock;
    private final AcmeChallenges challenges;
    private final Secrets secrets;
    private final HttpCalls calls;
    private final Timeouts bounds;

    AcmeClient(
            AcmeAccounts accounts,
            AcmeChallenges challenges,
            Secrets secrets,
            HttpCalls calls,
            Timeouts bounds,
            NodeClock clock) {
        this.clock = clock;
        this.calls = calls;
        this.accounts = accounts;
        this.challenges = challenges;
        this.secrets = secrets;
        this.bounds = bounds;
    }

    /**
     * Timeouts of an order.
     *
     * @param order until the order's last request is sent; a twelfth longer per host
     * @param request until the response is complete
     */
    record Timeouts(Duration order, Duration request) {
        /** Long enough for slow servers. */
        static final Timeouts DEFAULT = new Timeouts(Duration.ofMinutes(2), Duration.ofSeconds(15));
    }

    /** A chain and its key, in PEM. */
    record Issued(String chain, String key) {
        @Override
        public String toString() {
            return "an issued certificate";
        }
    }

    /**
     * The server's renewal information for a certificate (RFC 9773 §4.2).
     *
     * @param renewal a time within the suggested window
     * @param retryAfter when to ask again
     */
    record RenewalAdvice(Instant renewal, Optional<Instant> retryAfter) {}

    /** Empty if the server does not offer renewal information. */
    Optional<RenewalAdvice> renewalAdvice(Acme terms, X509Certificate held) throws OrderFailure, InterruptedException {
        try {
            Session session = session(terms);
            if (!hasRenewalInfo(session, held)) {
                return Optional.empty();
            }
            RenewalInfo info = accounts.login(session, terms).bindRenewalInfo(held);
            Optional<Instant> retryAfter = info.fetch();
            long start = info.getSuggestedWindowStart().toEpochMilli();
            long length = info.getSuggestedWindowEnd().toEpochMilli() - start;
            if (length <= 0) {
                throw new OrderFailure("the suggested window does not end after its start");
            }
            // Serial numbers are random, and give the same time on every node and at every check.
            long offset = Math.floorMod(held.getSerialNumber().longValue(), length);
            return Optional.of(new RenewalAdvice(Instant.ofEpochMilli(start + offset), retryAfter));
        } catch (AcmeException | RuntimeException e) {
            throw failure(e);
        }
    }

    /** RFC 9773 §4.1: certificates are identified by their authority key identifier and serial number. */
    private static boolean hasRenewalInfo(Session session, X509Certificate held) throws AcmeException {
        return held.getExtensionValue(Extension.authorityKeyIdentifier.getId()) != null
                && session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent();
    }

    private Session session(Acme terms) throws OrderFailure {
        return new Session(
                terms.directory(),
                AcmeServerProvider.trusting(
                        terms.directory(), terms.trust(), secrets, bounds.request(), IrregularHosts.Resolver.SYSTEM));
    }

    /** @param held the certificate that the new one replaces */
    Issued order(Acme terms, Optional<X509Certificate> held) throws OrderFailure, InterruptedException {
        Duration time = bounds.order()
                .plus(bounds.order()
                        .dividedBy(SHARE_OF_A_HOST)
                        .multipliedBy(terms.hosts().size()))
                .plus(terms.dns().map(DnsUpdates::propagation).orElse(Duration.ZERO));
        return order(terms, held, Instant.now().plus(time));
    }

    private Issued order(Acme terms, Optional<X509Certificate> held, Instant bound)
            throws OrderFailure, InterruptedException {
        try {
            Session session = session(terms);
            requireProfile(session, terms);
            Login login = accounts.login(session, terms);
            Order order;
            try {
                order = newOrder(login, terms, held);
            } catch (AcmeServerException e) {
                if (!AcmeAccounts.isUnknown(e)) {
                    throw e;
                }
                login = accounts.renew(login, terms);
                order = newOrder(login, terms, Optional.empty());
            }
            proveAll(order.getAuthorizations(), login, terms, bound);
            require(pollUntil(order, READY, bound), order);
            KeyPair keys = AcmeKeys.of(terms.key());
            if (order.getStatus() == Status.READY) {
                order.execute(keys);
            }
            require(pollUntil(order, COMPLETE, bound), order);
            return issued(order.getCertificate(), keys, terms);
        } catch (AcmeException | AcmeProtocolException | AcmeLazyLoadingException | UncheckedIOException e) {
            throw failure(e);
        } catch (RuntimeException e) {
            // acme4j throws many exception types for unexpected responses.
            LOG.warn("the response of {} cannot be parsed", terms.directory(), e);
            throw OrderFailure.invalidResponse(e);
        }
    }

    private static OrderFailure failure(Exception e) throws InterruptedException {
        if (isInterrupted(e)) {
            throw new InterruptedException();
        }
        if (e instanceof UncheckedIOException unreachable) {
            return OrderFailure.of(new AcmeNetworkException(unreachable.getCause()));
        }
        return e instanceof AcmeException known ? OrderFailure.of(known) : OrderFailure.invalidResponse(e);
    }

    /** acme4j wraps the interruption in another exception. */
    private static boolean isInterrupted(Throwable e) {
        Throwable cause = e.getCause();
        return cause != null && (cause instanceof InterruptedException || isInterrupted(cause));
    }

    private static void requireProfile(Session session, Acme terms) throws AcmeException, OrderFailure {
        if (terms.profile().isPresent()
                && !session.getMetadata().isProfileAllowed(terms.profile().get())) {
            throw new OrderFailure(
                    "the server has no profile " + terms.profile().get() + "; it offers "
                            + new TreeSet<>(session.getMetadata().getProfiles()));
        }
    }

    private static Order newOrder(Login login, Acme terms, Optional<X509Certificate> held) throws AcmeException {
        OrderBuilder order = login.newOrder().domains(terms.hosts());
        terms.profile().ifPresent(order::profile);
        if (held.isEmpty() || !hasRenewalInfo(login.getSession(), held.get())) {
            return order.create();
        }
        try {
            return order.replaces(held.get()).create();
        } catch (AcmeRateLimitedException e) {
            throw e;
        } catch (AcmeServerException _) {
            // RFC 9773 §5: it was replaced already, or belongs to another account or server.
            return newOrder(login, terms, Optional.empty());
        }
    }

    /** The record for dns-persist-01 in zone file syntax. One record serves a name and its wildcard. */
    private static String persistentRecord(Challenge challenge, Login login, String host, Acme terms) {
        String issuer =
                challenge.getJSON().get("issuer-domain-names").asArray().get(0).asString();
        return "_validation-persist." + host + ". TXT \"" + issuer + "; accounturi="
                + login.getAccount().getLocation() + (terms.hosts().contains("*." + host) ? "; policy=wildcard" : "")
                + "\"";
    }

    /** All records of dns-01 are written first, so that they spread at the same time. */
    private void proveAll(List<Authorization> all, Login login, Acme terms, Instant bound)
            throws AcmeException, OrderFailure, InterruptedException {
        try (DnsRecords records = terms.dns()
                .map(dns -> new DnsRecords(dns, secrets, calls, clock))
                .orElse(null)) {
            if (records != null) {
                for (Authorization authorization : all) {
                    if (authorization.getStatus() != Status.VALID) {
                        records.add(
                                authorization.getIdentifier().getValue(),
                                authorization
                                        .findChallenge(Dns01Challenge.class)
                                        .orElseThrow(
                                                () -> PublishedChallenge.notOffered(terms.challenge(), authorization))
                                        .getDigest());
                    }
                }
                records.awaitPropagation();
            }
            for (Authorization authorization : all) {
                prove(authorization, login, terms, bound);
            }
        }
    }

    private void prove(Authorization authorization, Login login, Acme terms, Instant bound)
            throws AcmeException, OrderFailure, InterruptedException {
        String host = authorization.getIdentifier().getValue();
        if (authorization.getStatus() == Status.VALID) {
            return;
        }
        try (PublishedChallenge proof = PublishedChallenge.open(terms.challenge(), authorization, challenges, clock)) {
            Challenge challenge = proof.challenge();
            challenge.trigger();
            Status end = pollUntil(authorization, JUDGED, bound);
            if (end != Status.VALID) {
                challenge.fetch();
                String why = challenge.getError().map(OrderFailure::text).orElse("no reason given");
                if (terms.challenge() == DNS_PERSIST_01) {
                    why = "it needs the DNS record " + persistentRecord(challenge, login, host, terms) + ": " + why;
                }
                throw new OrderFailure("the server could not validate " + host + " ("
                        + terms.challenge().word() + ", " + end.name().toLowerCase(java.util.Locale.ROOT) + "): "
                        + why);
            }
        }
    }

    private static void require(Status status, Order order) throws OrderFailure {
        if (status == Status.INVALID) {
            throw new OrderFailure("the server rejected the order: "
                    + order.getError().map(OrderFailure::text).orElse("no reason given"));
        }
        if (status != Status.READY && status != Status.VALID) {
            throw new OrderFailure("the server timed out: the order is still " + status);
        }
    }

    private static Issued issued(Certificate certificate, KeyPair keys, Acme terms) throws AcmeException, OrderFailure {
        certificate.download();
        CertificateHosts names = CertificateHosts.of(certificate.getCertificate());
        for (String host : terms.hosts()) {
            if (!names.covers(host)) {
                throw new OrderFailure("the issued certificate does not cover " + host);
            }
        }
        StringWriter chain = new StringWriter();
        try {
            certificate.writeCertificate(chain);
        } catch (IOException e) {
            throw new IllegalStateException("writing to a string failed", e);
        }
        return new Issued(chain.toString(), Pem.of(keys.getPrivate()));
    }

    /**
     * Polls a resource's status with backoff, honouring {@code Retry-After}. Blocks. Returns a status in {@code ends},
     * or the last status seen at {@code bound}.
     */
    private static Status pollUntil(PollableResource resource, Set<Status> ends, Instant bound)
            throws AcmeException, InterruptedException {
        if (Thread.interrupted()) {
            // No other call may have blocked long enough to notice the interrupt.
            throw new InterruptedException();
        }
        Duration pause = FIRST_POLL_DELAY;
        while (!ends.contains(resource.getStatus()) && Instant.now().isBefore(bound)) {
            Thread.sleep(pause.toMillis());
            Instant now = Instant.now();
            Instant asked = resource.fetch().orElse(now);
            pause = shorter(pause.multipliedBy(2), MAX_POLL_DELAY);
            Duration wanted = shorter(Duration.between(now, asked), MAX_RETRY_AFTER);
            pause = wanted.compareTo(pause) > 0 ? wanted : pause;
        }
        return resource.getStatus();
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /**
     * A challenge served by every node until closed. Opening blocks during replication.
     *
     * @param challenge ready for validation by the server
     */
    private record PublishedChallenge(Challenge challenge, Runnable closing) implements AutoCloseable {
        /** @throws OrderFailure when the server does not offer this kind */
        static PublishedChallenge open(
                io.weir.config.model.Certificate.Challenge kind,
                Authorization authorization,
                AcmeChallenges challenges,
                NodeClock clock)
                throws OrderFailure, InterruptedException {
            return switch (kind) {
                case HTTP_01 -> {
                    Http01Challenge http = authorization
                            .findChallenge(Http01Challenge.class)
                            .orElseThrow(() -> notOffered(kind, authorization));
                    OrderAttempt.await(clock, challenges.openHttp(http.getToken(), http.getAuthorization()));
                    yield new PublishedChallenge(http, () -> challenges.closeHttp(http.getToken()));
                }
                case DNS_01, DNS_PERSIST_01 ->
                    new PublishedChallenge(
                            authorization
                                    .<Challenge>findChallenge(kind.word())
                                    .orElseThrow(() -> notOffered(kind, authorization)),
                            () -> {});
                case TLS_ALPN_01 -> {
                    TlsAlpn01Challenge tls = authorization
                            .findChallenge(TlsAlpn01Challenge.class)
                            .orElseThrow(() -> notOffered(kind, authorization));
                    yield overTls(tls, authorization.getIdentifier(), challenges, clock);
                }
            };
        }

        private static OrderFailure notOffered(
                io.weir.config.model.Certificate.Challenge kind, Authorization authorization) {
            return new OrderFailure("the server offers no " + kind.word() + " for "
                    + authorization.getIdentifier().getValue());
        }

        private static PublishedChallenge overTls(
                TlsAlpn01Challenge tls, Identifier host, AcmeChallenges challenges, NodeClock clock)
                throws OrderFailure, InterruptedException {
            try {
                KeyPair keys = AcmeKeys.of(AcmeKey.RSA); // acme4j signs this certificate with nothing else
                X509Certificate certificate = tls.createCertificate(keys, host);
                String name = host.getValue().toLowerCase(Locale.ROOT);
                OrderAttempt.await(
                        clock,
                        challenges.openTls(
                                name, Pem.of("CERTIFICATE", certificate.getEncoded()), Pem.of(keys.getPrivate())));
                return new PublishedChallenge(tls, () -> challenges.closeTls(name));
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a generated certificate cannot be encoded", e);
            }
        }

        /** Does not wait for the nodes. */
        @Override
        public void close() {
            closing.run();
        }
    }
}
