package io.weir.node.auth.token;

import com.nimbusds.jose.util.Base64URL;
import io.weir.config.formation.NodeSettings;
import io.weir.config.model.SecretRef;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminIssuer;
import io.weir.node.admin.AuditEventBuilder;
import io.weir.node.auth.token.KeySource.ProviderMetadata;
import io.weir.node.auth.token.LoginFlow.CallbackParameters;
import io.weir.node.auth.token.TokenValidator.Outcome;
import io.weir.node.state.HttpCalls;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.admin.LoginReports;
import io.weir.protocol.hash.Sha256;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dashboard's login (OpenID Connect Core §3.1, with PKCE). The node redeems the code, so the page talks to no other host, and the
 * client may have a secret. The admin API has no cookies: the tab keeps the ticket and the token. Thread-safe, never blocks.
 */
public final class AdminLogins {
    private static final Logger LOG = LoggerFactory.getLogger(AdminLogins.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeSettings.AdminOidc oidc;
    private final NodeSettings.AdminLogin client;
    private final Optional<SecretRef> trust;
    private final KeySource source;
    private final JwtVerifier idTokens;
    private final ProviderClient calls;
    private final AdminSessions sessions;
    private final Executor executor;

    AdminLogins(
            NodeSettings.AdminOidc oidc,
            KeySource source,
            JwtVerifier idTokens,
            ProviderClient calls,
            AdminSessions sessions,
            Executor executor) {
        this.oidc = oidc;
        client = oidc.login().orElseThrow();
        trust = oidc.trust().map(OidcAdminRoles::file);
        this.source = source;
        this.idTokens = idTokens;
        this.calls = calls;
        this.sessions = sessions;
        this.executor = executor;
    }

    String issuer() {
        return oidc.issuer();
    }

    AdminSessions sessions() {
        return sessions;
    }

    /** Accepts the tokens of logins too. */
    public AdminIssuer besides(AdminIssuer others) {
        return token -> AdminSessions.isSession(token)
                ? CompletableFuture.completedFuture(sessions.holder(token))
                : others.holder(token);
    }

    CompletionStage<LoginReports.Start> start(String page) {
        String state = random();
        String nonce = random();
        String verifier = random();
        String scope = Stream.concat(Stream.of("openid"), client.scopes().stream())
                .distinct()
                .collect(Collectors.joining(" "));
        Map<String, String> query = Map.of(
                "response_type",
                "code",
                "client_id",
                client.clientId(),
                "redirect_uri",
                page,
                "scope",
                scope,
                "state",
                state,
                "nonce",
                nonce,
                "code_challenge",
                LoginFlow.sha256(verifier),
                "code_challenge_method",
                "S256");
        String ticket = sessions.ticket(Map.of("page", page, "state", state, "nonce", nonce, "verifier", verifier));
        return provider()
                .thenApply(provider -> new LoginReports.Start(
                        LoginFlow.with(provider.authorization().orElseThrow(), query), ticket));
    }

    CompletionStage<LoginReports.Session> finish(String sealed, CallbackParameters brought, AuditEventBuilder audit) {
        Map<String, Object> ticket = sessions.openTicket(sealed)
                .filter(content -> brought.state().equals(content.get("state")))
                .orElseThrow(() -> failed("It has taken too long, or has not begun in this tab."));
        // RFC 9207 §2.4
        if (!brought.issuer().isEmpty() && !brought.issuer().equals(oidc.issuer())) {
            throw failed("The response is from another issuer.");
        }
        return provider()
                .thenCompose(provider -> redeem(provider, brought.code(), ticket)
                        .thenCompose(tokens -> {
                            String idToken = Claims.text(tokens, "id_token");
                            String logoutUrl = logoutUrl(provider, Claims.text(ticket, "page"), idToken);
                            return verify(idToken, Claims.text(ticket, "nonce"))
                                    .thenCompose(
                                            claims -> completed(claims, provider, Claims.text(tokens, "access_token")))
                                    .thenApply(claims -> begin(claims, logoutUrl, audit));
                        }));
    }

    private CompletionStage<ProviderMetadata> provider() {
        CompletableFuture<Void> fetched = new CompletableFuture<>();
        if (source.keys() != null || !source.await(executor, () -> fetched.complete(null))) {
            fetched.complete(null);
        }
        return fetched.thenApply(_ -> source.provider()
                .filter(provider ->
                        provider.authorization().isPresent() && provider.token().isPresent())
                .orElseThrow(AdminLogins::unavailable));
    }

    private CompletionStage<Map<String, Object>> redeem(
            ProviderMetadata provider, String code, Map<String, Object> ticket) {
        URI endpoint = provider.token().orElseThrow();
        Map<String, String> form =
                CodeExchange.form(code, Claims.text(ticket, "page"), Claims.text(ticket, "verifier"));
        return client.secretFile()
                .map(file ->
                        new ProviderClient.Client(client.clientId(), OidcAdminRoles.file(file), provider.clientAuth()))
                .map(confidential -> calls.post(endpoint, form, confidential, trust, TIMEOUT))
                .orElseGet(() -> calls.postPublic(endpoint, form, client.clientId(), trust, TIMEOUT))
                .handle((reply, failure) -> body(
                        "the token endpoint",
                        "; check weir.admin.oidc.client-id and .client-secret-file",
                        reply,
                        failure));
    }

    private Map<String, Object> body(
            String endpoint, String advice, HttpCalls.@Nullable Reply reply, @Nullable Throwable failure) {
        if (failure != null && ProviderClient.isRejection(failure)) {
            throw failed("The issuer has rejected the code or the client.");
        }
        Map<String, Object> body = reply == null || reply.status() != 200 ? null : StrictJson.object(reply.body());
        if (body == null) {
            String cause = reply == null
                    ? "failed: " + KeySource.reason(Objects.requireNonNull(failure))
                    : "returned " + (reply.status() == 200 ? "no JSON object" : reply.status());
            LOG.warn("a login to the dashboard at {} failed, because {} {}{}", oidc.issuer(), endpoint, cause, advice);
            throw unavailable();
        }
        return body;
    }

    private CompletionStage<Map<String, Object>> verify(String idToken, String nonce) {
        byte[] token = idToken.getBytes(StandardCharsets.UTF_8);
        CompletableFuture<Outcome> verified = new CompletableFuture<>();
        Outcome now = idTokens.verify(Sha256.of(token), token, executor, verified::complete);
        if (now != null) {
            verified.complete(now);
        }
        return verified.thenApply(outcome -> {
            if (outcome instanceof Outcome.Good good
                    && CodeExchange.isOfLogin(good.claims(), client.clientId(), nonce)) {
                return Claims.verified(good.claims(), oidc.trustsEmail());
            }
            throw outcome instanceof Outcome.Unknown ? unavailable() : failed("The ID token is not valid for it.");
        });
    }

    /** Many issuers have the name and the groups only at their UserInfo endpoint (§5.4). */
    private CompletionStage<Map<String, Object>> completed(
            Map<String, Object> claims, ProviderMetadata provider, String accessToken) {
        boolean isComplete = !Claims.text(claims, oidc.nameClaim()).isEmpty()
                && !Claims.values(claims, oidc.roleClaim()).isEmpty();
        if (isComplete || provider.userInfo().isEmpty()) {
            return CompletableFuture.completedFuture(claims);
        }
        HttpCalls.Call call = UserInfo.request(provider.userInfo().get(), accessToken, TIMEOUT);
        return calls.send(call, trust)
                .handle((reply, failure) -> body(
                        "the UserInfo endpoint",
                        "; it must accept the access token, and not sign its response",
                        reply,
                        failure))
                .thenApply(info -> {
                    if (!Claims.text(claims, "sub").equals(info.get("sub"))) {
                        throw failed("The UserInfo endpoint describes another user.");
                    }
                    Map<String, Object> all = new HashMap<>(Claims.verified(info, oidc.trustsEmail()));
                    all.putAll(claims);
                    return all;
                });
    }

    private LoginReports.Session begin(Map<String, Object> claims, String logoutUrl, AuditEventBuilder audit) {
        String name = Claims.text(claims, oidc.nameClaim());
        if (!OidcAdminRoles.isName(name)) {
            throw failed("The issuer sends no usable claim " + oidc.nameClaim() + " (weir.admin.oidc.name-claim)."
                    + emailAdvice(oidc.nameClaim()));
        }
        audit.loginOf(name);
        AdminSessions.Session session = sessions.begin(name, Claims.values(claims, oidc.roleClaim()))
                .orElseThrow(() -> AdminException.of(
                        403,
                        "role-needed",
                        "Access denied",
                        name + " has no role here: no value of the claim " + oidc.roleClaim()
                                + " is listed in weir.admin.oidc." + emailAdvice(oidc.roleClaim())));
        audit.changed(List.of(session + ": begun"));
        return new LoginReports.Session(session.token(), session.expires().toString(), logoutUrl);
    }

    private static String emailAdvice(String claim) {
        return claim.equals("email")
                ? " An address counts only with email_verified; see weir.admin.oidc.trust-email."
                : "";
    }

    /** An ID token that the admin API would accept stays out of the URL, because it would outlast the logout. */
    private String logoutUrl(ProviderMetadata provider, String page, String idToken) {
        Map<String, String> query =
                new HashMap<>(Map.of("client_id", client.clientId(), "post_logout_redirect_uri", page));
        if (!oidc.audience().contains(client.clientId())) {
            query.put("id_token_hint", idToken);
        }
        return provider.endSession()
                .map(endpoint -> LoginFlow.with(endpoint, query))
                .orElse("");
    }

    private static String random() {
        byte[] bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return Base64URL.encode(bytes).toString();
    }

    private static AdminException failed(String cause) {
        return AdminException.of(401, "login-failed", "The login has failed", "The login has failed. " + cause);
    }

    private static AdminException unavailable() {
        return AdminException.of(
                503,
                "authentication-unavailable",
                "The issuer is not available",
                "The issuer cannot be reached, or does not accept this client. The node's log has the cause.");
    }
}
