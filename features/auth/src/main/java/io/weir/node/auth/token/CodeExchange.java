package io.weir.node.auth.token;

import io.weir.config.model.Credential;
import io.weir.node.auth.token.KeySource.ProviderMetadata;
import io.weir.node.auth.token.LoginFlow.LoginResult;
import io.weir.node.auth.token.Sessions.SessionClaims;
import io.weir.node.auth.token.TokenValidator.Outcome;
import io.weir.node.state.CallContext;
import io.weir.node.state.HttpCalls;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges an authorization code for tokens (OpenID Connect Core §3.1.3) and checks them against the login ticket.
 * Thread-safe, never blocks.
 */
final class CodeExchange {
    private static final Logger LOG = LoggerFactory.getLogger(CodeExchange.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Credential.Oidc policy;
    private final JwtVerifier idTokens;
    private final ProviderClient calls;
    private final Sessions sessions;
    private volatile boolean warned;

    CodeExchange(Credential.Oidc policy, JwtVerifier idTokens, ProviderClient calls, Sessions sessions) {
        this.policy = policy;
        this.idTokens = idTokens;
        this.calls = calls;
        this.sessions = sessions;
    }

    /** {@code then} is run on {@code loop}, once. */
    void begin(
            ProviderMetadata provider,
            String code,
            LoginTicket ticket,
            CallContext context,
            Executor loop,
            Consumer<LoginResult> then) {
        Map<String, String> form = form(code, ticket.callback(), ticket.verifier());
        calls.within(context)
                .post(
                        provider.token().orElseThrow(),
                        form,
                        provider.client(policy),
                        policy.keys().trust(),
                        TIMEOUT)
                .whenComplete((reply, failure) ->
                        loop.execute(() -> redeemed(provider, reply, failure, ticket, context, loop, then)));
    }

    private void redeemed(
            ProviderMetadata provider,
            HttpCalls.@Nullable Reply reply,
            @Nullable Throwable failure,
            LoginTicket ticket,
            CallContext context,
            Executor loop,
            Consumer<LoginResult> then) {
        Map<String, Object> response = reply == null ? null : StrictJson.object(reply.body());
        if (response == null || !(response.get("id_token") instanceof String idToken)) {
            boolean refused = failure != null && ProviderClient.isRejection(failure);
            if (!refused) {
                LOG.warn(
                        "a login at {} failed: {}; check client-id, client-secret and client-auth",
                        policy.issuer(),
                        failure == null ? "no ID token" : KeySource.reason(failure));
            }
            then.accept(refused ? new LoginResult.Failed(ticket.returnTo()) : LoginResult.UNKNOWN);
            return;
        }
        byte[] token = idToken.getBytes(StandardCharsets.ISO_8859_1);
        boolean hint =
                provider.endSession().isPresent() && policy.providerLogout() == Credential.ProviderLogout.ID_TOKEN;
        SessionToken.Login login = SessionToken.Login.of(ticket, hint ? idToken : "");
        Optional<UserInfo> userInfo = UserInfo.of(policy, calls.within(context), provider.userInfo(), response);
        Consumer<Outcome> verified = outcome -> {
            if (outcome instanceof Outcome.Good good && isOfLogin(good.claims(), policy.clientId(), ticket.nonce())) {
                Map<String, Object> claims = good.claims();
                userInfo.map(endpoint -> endpoint.complete(claims))
                        .orElseGet(() -> CompletableFuture.completedFuture(claims))
                        .thenAccept(all -> loop.execute(() -> then.accept(beginSession(all, response, login, ticket))));
            } else {
                if (outcome instanceof Outcome.Bad bad) {
                    LOG.warn(
                            "a login at {} failed, because its ID token is invalid: {}", policy.issuer(), bad.reason());
                }
                then.accept(
                        outcome instanceof Outcome.Unknown
                                ? LoginResult.UNKNOWN
                                : new LoginResult.Failed(ticket.returnTo()));
            }
        };
        Outcome now = idTokens.verify(Sha256.of(token), token, loop, verified);
        if (now != null) {
            verified.accept(now);
        }
    }

    private LoginResult beginSession(
            Map<String, Object> claims, Map<String, Object> response, SessionToken.Login login, LoginTicket ticket) {
        SessionToken.Grant grant = sessions.granted(response, "");
        if (sessions.lacksAccessToken(grant)) {
            LOG.warn("{} issues no access token that forward-access-token can use", policy.issuer());
            return LoginResult.UNKNOWN;
        }
        if (grant.refreshToken().isEmpty() && policy.session().refresh().isPresent() && !warned) {
            warned = true;
            LOG.warn(
                    "{} issues no refresh token, so sessions end after session.refresh: request the scope offline_access, if necessary with the parameter prompt=consent",
                    policy.issuer());
        }
        String cookie = sessions.begin(SessionClaims.of(policy, claims, Claims.text(response, "scope")), grant, login);
        if (cookie == null) {
            LOG.warn("a login at {} does not fit into its cookies: keep fewer claims", policy.issuer());
            return new LoginResult.Failed(ticket.returnTo());
        }
        return new LoginResult.LoggedIn(cookie, ticket.returnTo());
    }

    /** Whether a verified ID token belongs to this login of this client (§3.1.3.7). */
    static boolean isOfLogin(Map<String, Object> claims, String clientId, String nonce) {
        boolean several = claims.get("aud") instanceof List<?> list && list.size() > 1 && !claims.containsKey("azp");
        return nonce.equals(claims.get("nonce")) && clientId.equals(claims.getOrDefault("azp", clientId)) && !several;
    }

    /** The request for tokens (RFC 7636 §4.5). */
    static Map<String, String> form(String code, String redirectUri, String verifier) {
        return Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                redirectUri,
                "code_verifier",
                verifier);
    }
}
