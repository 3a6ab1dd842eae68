package io.weir.node.admin;

import static io.weir.node.support.Waits.await;

import io.weir.config.formation.NodeSettings.AdminClients;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.http.Problem;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.SslSessionInfo;

/** Authenticates admin requests. Thread-safe. */
final class AdminAuthenticator {
    /** Prefix for OIDC subjects. No token or certificate name has it. */
    static final String OIDC_PREFIX = "oidc:";

    private static final String BEARER = "Bearer ";

    private final AdminToken nodeToken;
    private final InstantSource clock;
    private final AdminTokens tokens;
    private final AdminIssuer issuer;
    private final AdminLoginLimiter failedLogins;
    private final CertificateRoles certificates;
    private final boolean certificateRequired;
    private final LongAdder wrong = new LongAdder();

    AdminAuthenticator(
            AdminTokens tokens,
            AdminIssuer issuer,
            AdminLoginLimiter guesses,
            AdminListenerSettings listening,
            InstantSource clock) {
        this.clock = clock;
        this.nodeToken = listening.token();
        this.tokens = tokens;
        this.issuer = issuer;
        this.failedLogins = guesses;
        this.certificates = new CertificateRoles(listening.clients());
        this.certificateRequired = listening.certificateRequired();
    }

    /**
     * A token takes precedence over a certificate, because it is sent deliberately.
     *
     * @param attempt records an invalid credential
     * @throws AdminException 403 if a certificate is missing or the holder has no role; 401 if unauthenticated; 429 after too
     *     many invalid credentials from the address; 503 while the issuer's keys are unavailable
     */
    AdminCaller authenticate(HttpRequest request, AuditEventBuilder attempt) {
        String said =
                request.getHeader("Authorization").map(field -> field.value()).orElse("");
        Optional<X509Certificate> shown = CertificateRoles.presented(request);
        if (certificateRequired && shown.isEmpty()) {
            throw Errors.certificateNeeded();
        }
        if (said.isEmpty()) {
            Optional<AdminCaller> caller = shown.flatMap(certificate -> certificates.of(certificate, textOf(request)));
            if (caller.isEmpty() && shown.isPresent()) {
                attempt.markAudited();
            }
            return caller.orElseThrow(() -> Errors.unknown(false));
        }
        String key = admit(request);
        if (!said.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            throw wrong(key, attempt, false);
        }
        String secret = said.substring(BEARER.length()).strip();
        Optional<AdminCaller> holder = holder(secret, textOf(request));
        if (holder.isEmpty()) {
            tokens.expired(secret, clock.instant()).ifPresent(token -> attempt.from(token.name()));
        }
        return holder.orElseGet(() -> issued(await(issuer.holder(secret)), key, textOf(request), attempt));
    }

    /** Runs a step of a login with the protections of other credentials. */
    HttpResponse login(AdminRequest call, AdminRoutes.Handler step) {
        if (certificateRequired && CertificateRoles.presented(call.request()).isEmpty()) {
            throw Errors.certificateNeeded();
        }
        String key = admit(call.request());
        try {
            return step.handle(call);
        } catch (AdminException rejection) {
            if (rejection.report().status() == 401) {
                countFailure(key, call.attempt());
            }
            throw rejection;
        }
    }

    /** Returns the key by which the client's failures are counted, unless it has too many. */
    private String admit(HttpRequest request) {
        String key = addressOf(request).map(AdminLoginLimiter::key).orElse("");
        long pause = failedLogins.blockedNanos(key, System.nanoTime());
        if (pause > 0) {
            throw Errors.tooManyGuesses(pause);
        }
        return key;
    }

    /** Whether the credential of an authenticated request has neither expired nor been revoked. Counts no failed attempt. */
    CompletionStage<Boolean> isStillValid(HttpRequest request) {
        String authorization =
                request.getHeader("Authorization").map(header -> header.value()).orElse("");
        if (authorization.isEmpty()) {
            return CompletableFuture.completedFuture(CertificateRoles.presented(request)
                    .filter(certificate ->
                            clock.instant().isBefore(certificate.getNotAfter().toInstant()))
                    .isPresent());
        }
        String secret = authorization.substring(BEARER.length()).strip();
        return holder(secret, "").isPresent()
                ? CompletableFuture.completedFuture(true)
                : issuer.holder(secret).thenApply(AdminIssuer.Result.Holder.class::isInstance);
    }

    private AdminCaller issued(AdminIssuer.Result response, String key, String address, AuditEventBuilder attempt) {
        return switch (response) {
            case AdminIssuer.Result.Holder holder ->
                new AdminCaller(OIDC_PREFIX + holder.name(), holder.role(), address);
            case AdminIssuer.Result.Unknown _ -> throw Errors.issuerUnavailable();
            case AdminIssuer.Result.NoRole holder -> {
                attempt.from(OIDC_PREFIX + holder.name());
                attempt.markAudited();
                throw Errors.noRole(OIDC_PREFIX + holder.name());
            }
            case AdminIssuer.Result.Invalid _ -> throw wrong(key, attempt, true);
        };
    }

    private AdminException wrong(String key, AuditEventBuilder attempt, boolean bearer) {
        countFailure(key, attempt);
        return Errors.unknown(bearer);
    }

    private void countFailure(String key, AuditEventBuilder attempt) {
        failedLogins.recordFailure(key, System.nanoTime());
        wrong.increment();
        attempt.markAudited();
    }

    /** Number of requests with invalid credentials. */
    long wrongCredentials() {
        return wrong.sum();
    }

    private Optional<AdminCaller> holder(String secret, String address) {
        if (nodeToken.matches(secret)) {
            return Optional.of(new AdminCaller(AdminTokens.NODE_HOLDER, AdminRole.ADMIN, address, "", true));
        }
        return tokens.find(secret, clock.instant())
                .map(token -> new AdminCaller(
                        token.name(), token.part().isEmpty() ? token.role() : AdminRole.VIEWER, address, token.part()));
    }

    static Optional<InetAddress> addressOf(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress).flatMap(RemoteAddress::getAddress);
    }

    /** The client address, or empty if unknown. */
    static String textOf(HttpRequest request) {
        return addressOf(request)
                .map(address -> address.getHostAddress().replaceFirst("(^|:)0(:0)+(:|$)", "::"))
                .orElse("");
    }

    /** Authentication and authorization errors. */
    private static final class Errors {
        private Errors() {}

        static AdminException certificateNeeded() {
            return AdminException.of(
                    403,
                    "certificate-needed",
                    "A client certificate is required",
                    "The client sent no certificate (weir.admin.tls.required).");
        }

        static AdminException noRole(String name) {
            return AdminException.of(
                    403,
                    "role-needed",
                    "Access denied",
                    "The token of " + name + " is valid, but grants no role (weir.admin.oidc).");
        }

        static AdminException issuerUnavailable() {
            Problem problem = new Problem(
                    503,
                    "authentication-unavailable",
                    "The token cannot be verified now",
                    "The keys of weir.admin.oidc.issuer are not available.");
            return new AdminException(ProblemReport.of(problem), AdminResponses.header("Retry-After", "2"));
        }

        static AdminException unknown(boolean bearer) {
            String challenge = "Bearer realm=\"weir\"" + (bearer ? ", error=\"invalid_token\"" : "");
            Problem problem = new Problem(
                    401,
                    "unauthorized",
                    "A token is required",
                    (bearer ? "The token is not valid." : "The request carries no bearer token.")
                            + " A node's own token is in the file admin-token of its data directory"
                            + " (weir.admin.token-file); its start log has the path.");
            return new AdminException(
                    ProblemReport.of(problem).at("Authorization", "Bearer and a token"),
                    AdminResponses.header("WWW-Authenticate", challenge));
        }

        static AdminException tooManyGuesses(long pauseNanos) {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(pauseNanos) + 1;
            Problem problem = new Problem(
                    429,
                    "too-many-guesses",
                    "Too many failed authentication attempts",
                    "Requests from this address are rejected for " + seconds + " s.");
            return new AdminException(
                    ProblemReport.of(problem), AdminResponses.header("Retry-After", Long.toString(seconds)));
        }
    }

    /** Maps client certificates to roles. Immutable. */
    private static final class CertificateRoles {
        private final Set<String> viewers;
        private final Set<String> operators;
        private final Set<String> admins;

        CertificateRoles(AdminClients clients) {
            viewers = lower(clients.viewers());
            operators = lower(clients.operators());
            admins = lower(clients.admins());
        }

        private static Set<String> lower(List<String> names) {
            return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        }

        /** The verified certificate of the request's connection. */
        static Optional<X509Certificate> presented(HttpRequest request) {
            return request.getAttribute(AttributeKeys.sslSession).flatMap(CertificateRoles::leaf);
        }

        private static Optional<X509Certificate> leaf(SslSessionInfo info) {
            try {
                Certificate[] chain = info.getSession().getPeerCertificates();
                return chain.length > 0 && chain[0] instanceof X509Certificate leaf
                        ? Optional.of(leaf)
                        : Optional.empty();
            } catch (SSLPeerUnverifiedException _) {
                return Optional.empty();
            }
        }

        /** Identifies the caller by the certificate name with the highest role. */
        Optional<AdminCaller> of(X509Certificate certificate, String address) {
            Set<String> names = names(certificate);
            return first(names, admins, AdminRole.ADMIN, address)
                    .or(() -> first(names, operators, AdminRole.OPERATOR, address))
                    .or(() -> first(names, viewers, AdminRole.VIEWER, address));
        }

        private static Optional<AdminCaller> first(
                Set<String> names, Set<String> known, AdminRole role, String address) {
            return names.stream().filter(known::contains).findFirst().map(name -> new AdminCaller(name, role, address));
        }

        /** Alternative names, then the distinguished name (RFC 2253), in lower case. */
        private static Set<String> names(X509Certificate certificate) {
            Set<String> names = new LinkedHashSet<>();
            try {
                Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
                for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
                    if (alternative.get(1) instanceof String name) {
                        names.add(name.toLowerCase(Locale.ROOT));
                    }
                }
            } catch (CertificateParsingException _) {
                // Treat as having no alternative names.
            }
            names.add(certificate.getSubjectX500Principal().getName().toLowerCase(Locale.ROOT));
            return names;
        }
    }
}
