package io.weir.node.auth.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.nimbusds.jose.util.Base64URL;
import io.weir.config.model.Credential;
import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.Revocations.SessionRevoker;
import io.weir.node.auth.token.KeySource.ProviderMetadata;
import io.weir.node.auth.token.LoginTicket.LoginStates;
import io.weir.node.auth.token.SessionRefresh.RefreshResult;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.CallContext;
import io.weir.node.support.NodeClock;
import io.weir.protocol.hash.Sha256;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The browser login flow for one issuer (OpenID Connect Core §3.1, code flow with PKCE). Only the browser holds state
 * between redirect and callback. Thread-safe, never blocks.
 */
public final class LoginFlow {
    /** Browsers follow 20 redirects, so they keep trying for 10 s. */
    private static final long REPEAT_AFTER_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(LoginFlow.class);
    private static final int MAX_AT_ONCE = 1_000;
    private static final int REVOCATION_WAIT_SECONDS = 2;
    /** How long a browser may take for a login. */
    public static final int LOGIN_TIMEOUT_SECONDS = 600;
    /** How long the browser keeps the return URL; longer than the login is valid. */
    public static final int REMEMBERED_SECONDS = 3_600;

    /** The redirect and cookie that start a login. */
    public record Start(String location, String cookie, String value) {
        /** Omits the cookie. */
        @Override
        public String toString() {
            return "a login that begins";
        }
    }

    /** The parameters of the callback. */
    public record CallbackParameters(String state, String code, String issuer) {
        /** Omits the code. */
        @Override
        public String toString() {
            return "a response of an issuer";
        }
    }

    /** The result of a login. */
    public sealed interface LoginResult {
        /**
         * @param cookie the session's value
         * @param returnTo path and query on this host
         */
        record LoggedIn(String cookie, String returnTo) implements LoginResult {
            /** Omits the cookie. */
            @Override
            public String toString() {
                return "a login that succeeded";
            }
        }

        /**
         * Rejected: it does not belong to this browser, or the issuer did not confirm it.
         *
         * @param returnTo the original page, if known
         */
        record Failed(String returnTo) implements LoginResult {}

        /** The login expired and may be restarted. */
        record Late(String returnTo) implements LoginResult {}

        /** The issuer is unavailable. */
        record Unknown() implements LoginResult {}

        Unknown UNKNOWN = new Unknown();
    }

    private final Credential.Oidc policy;
    private final NodeClock deadlines;
    private final KeySource source;
    private final Sealer sealing;
    private final TokenClock clock;
    private final Sessions sessions;
    private final CodeExchange redemption;
    private final SessionRefresh refresh;
    private final LogoutTokens logouts;
    private final SessionRevoker ends;
    private final LoginStates states = new LoginStates();
    private final AtomicInteger ending = new AtomicInteger();

    LoginFlow(
            Credential.Oidc policy,
            KeySource source,
            JwtVerifier idTokens,
            TokenValidator logoutTokens,
            ProviderClient calls,
            Sealer sealing,
            SessionRevoker ends,
            Cache<String, String> renewals,
            TokenClock clock,
            NodeClock deadlines) {
        this.deadlines = deadlines;
        this.policy = policy;
        this.source = source;
        this.sealing = sealing;
        this.ends = ends;
        this.clock = clock;
        this.sessions = new Sessions(policy, sealing, clock);
        this.redemption = new CodeExchange(policy, idTokens, calls, sessions);
        this.refresh = new SessionRefresh(
                policy,
                idTokens,
                calls,
                sessions,
                source,
                renewals,
                session -> end(session, "identity provider"),
                clock,
                deadlines);
        this.logouts = new LogoutTokens(policy, logoutTokens, ends, clock);
    }

    public Sessions sessions() {
        return sessions;
    }

    /**
     * Refreshes a session for which {@link Sessions#isStale} is true.
     *
     * @param then runs once on {@code loop}, never within this call, with the new cookie value (with the old claims if
     *     the issuer is unavailable), empty if the issuer ended the session, or null if the cookie is unchanged
     * @param repeat runs instead if the request needs the cookie that another node is about to set
     */
    public void refresh(
            SessionToken session,
            ReplayDetector replays,
            CallContext context,
            Executor loop,
            Consumer<@Nullable String> then,
            Runnable repeat) {
        refresh.refresh(session, replays, context, loop, refreshed -> {
            if (refreshed instanceof RefreshResult.Elsewhere && sessions.isOutdated(session)) {
                CompletableFuture.delayedExecutor(REPEAT_AFTER_MILLIS, TimeUnit.MILLISECONDS, loop)
                        .execute(repeat);
            } else {
                then.accept(cookieAfter(session, refreshed));
            }
        });
    }

    private @Nullable String cookieAfter(SessionToken session, RefreshResult refreshed) {
        return switch (refreshed) {
            case RefreshResult.SessionRenewed anew -> anew.value();
            case RefreshResult.SessionEnded _ -> "";
            case RefreshResult.Unknown _ -> sessions.renewed(session);
            case RefreshResult.Elsewhere _ -> null;
        };
    }

    /**
     * Revokes a session on all nodes, including copies of its cookie and open connections.
     *
     * @param by the author of the revocation
     * @return completes when the nodes have applied it or the wait is over; never fails
     */
    public CompletionStage<Boolean> end(SessionToken session, String by) {
        Instant forget =
                Instant.ofEpochSecond(session.started()).plus(policy.session().lifetime());
        return deadlines.completeOnTimeout(
                ends.end(session.id(), forget, by)
                        .handle((done, failure) -> {
                            if (failure != null || !done) {
                                LOG.warn("a session at {} was ended, but not on all nodes", policy.issuer());
                                return false;
                            }
                            return true;
                        })
                        .toCompletableFuture()
                        .copy(),
                false,
                Duration.ofSeconds(REVOCATION_WAIT_SECONDS));
    }

    /**
     * Ends the sessions named in a logout token (OpenID Connect Back-Channel Logout §2.5).
     *
     * @param then runs once on {@code loop}, possibly within this call, with the response status
     */
    public void endSessions(
            byte[] logoutToken, ReplayDetector replays, Revocations revocations, Executor loop, IntConsumer then) {
        logouts.take(
                logoutToken,
                replays,
                revocations,
                loop,
                result -> then.accept(
                        switch (result) {
                            case DONE -> 200;
                            case BAD -> 400;
                            case UNKNOWN -> 503;
                        }));
    }

    /** Whether the token endpoint has been discovered. */
    public boolean isReady() {
        return provider().flatMap(ProviderMetadata::token).isPresent();
    }

    /** Waits for discovery; see {@link KeySource#await}. */
    public boolean await(Executor loop, Runnable then) {
        return source.await(loop, then);
    }

    private Optional<ProviderMetadata> provider() {
        return source.keys() == null ? Optional.empty() : source.provider();
    }

    /**
     * Starts a login; null until discovery has completed.
     *
     * @param base the external scheme and authority
     * @param returnTo the path and query to return to on this host
     */
    public @Nullable Start start(String base, String returnTo) {
        Optional<URI> endpoint = provider().flatMap(ProviderMetadata::authorization);
        if (endpoint.isEmpty()) {
            return null;
        }
        LoginTicket ticket = ticket(base + policy.callback(), returnTo);
        Map<String, String> query = new HashMap<>(policy.parameters());
        query.putAll(Map.of(
                "response_type", "code",
                "client_id", policy.clientId(),
                "redirect_uri", ticket.callback(),
                "scope", String.join(" ", policy.scopes()),
                "state", ticket.state(),
                "nonce", ticket.nonce(),
                "code_challenge", sha256(ticket.verifier()),
                "code_challenge_method", "S256"));
        return new Start(
                with(endpoint.get(), query), cookie(ticket.state()), ticket.sealed(sealing, name(ticket.state())));
    }

    /** A return URL too long for a cookie loses its query, or falls back to the root. */
    private LoginTicket ticket(String callback, String returnTo) {
        int query = returnTo.indexOf('?');
        List<String> pages = List.of(returnTo, query < 0 ? "/" : returnTo.substring(0, query), "/");
        LoginTicket ticket = null;
        for (String page : pages) {
            ticket = LoginTicket.make(states.next(page), callback, page, clock.seconds());
            if (ticket.sealed(sealing, name(ticket.state())).length() <= Sessions.MAX_PART_LENGTH) {
                return ticket;
            }
        }
        return Objects.requireNonNull(ticket);
    }

    /** Whether the text has the format of a generated state. */
    public static boolean isState(String text) {
        return text.length() == LoginTicket.STATE_LENGTH
                && text.chars().allMatch(c -> c == '-' || c == '_' || (c < 0x7f && Character.isLetterOrDigit(c)));
    }

    /** The cookie name for a login in progress; each tab has its own. */
    public String cookie(String state) {
        return policy.session().cookie() + "-" + state.substring(0, LoginStates.NAME_LENGTH);
    }

    /** Whether this is a login that was begun here. */
    public boolean isOurs(String state, String cookie) {
        return LoginTicket.open(sealing, name(state), state, cookie) != null;
    }

    private String name(String state) {
        return policy.issuer() + " " + policy.clientId() + " " + state;
    }

    static String sha256(String text) {
        return Base64URL.encode(Sha256.of(text.getBytes(StandardCharsets.US_ASCII)))
                .toString();
    }

    static String with(URI endpoint, Map<String, String> query) {
        StringBuilder text = new StringBuilder(endpoint.toString());
        char before = endpoint.getRawQuery() == null ? '?' : '&';
        for (Map.Entry<String, String> field : query.entrySet()) {
            text.append(before)
                    .append(URLEncoder.encode(field.getKey(), StandardCharsets.UTF_8))
                    .append('=');
            text.append(URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8));
            before = '&';
        }
        return text.toString();
    }

    /**
     * Completes a login from the callback.
     *
     * @param cookie the value of the cookie named by {@link #cookie}
     * @param then runs once on {@code loop} if this returns null
     */
    public @Nullable LoginResult end(
            CallbackParameters brought, String cookie, CallContext context, Executor loop, Consumer<LoginResult> then) {
        LoginTicket ticket = LoginTicket.open(sealing, name(brought.state), brought.state, cookie);
        boolean issuers = brought.issuer.isEmpty() || brought.issuer.equals(policy.issuer());
        if (ticket == null || !issuers || brought.code.isEmpty()) {
            return new LoginResult.Failed(ticket == null ? "/" : ticket.returnTo());
        }
        if (ticket.isLate(clock.seconds())) {
            return new LoginResult.Late(ticket.returnTo());
        }
        Optional<ProviderMetadata> provider =
                provider().filter(known -> known.token().isPresent());
        if (provider.isEmpty() || ending.incrementAndGet() > MAX_AT_ONCE) {
            provider.ifPresent(_ -> ending.decrementAndGet());
            return LoginResult.UNKNOWN;
        }
        try {
            redemption.begin(provider.get(), brought.code, ticket, context, loop, ended -> {
                ending.decrementAndGet();
                then.accept(ended);
            });
            return null;
        } catch (RejectedExecutionException full) {
            ending.decrementAndGet();
            return LoginResult.UNKNOWN;
        }
    }

    /** The redirect after logout: the issuer's end-session endpoint, if it has one. */
    public String afterLogout(String base, Optional<SessionToken> session) {
        Map<String, String> query =
                new HashMap<>(Map.of("client_id", policy.clientId(), "post_logout_redirect_uri", base + "/"));
        session.map(ended -> ended.login().idToken())
                .filter(token -> !token.isEmpty() && policy.providerLogout() == Credential.ProviderLogout.ID_TOKEN)
                .ifPresent(token -> query.put("id_token_hint", token));
        // The endpoint is still right when the keys have expired because nobody has logged in at this node.
        return provider()
                .or(source::provider)
                .filter(_ -> policy.providerLogout() != Credential.ProviderLogout.OFF)
                .flatMap(ProviderMetadata::endSession)
                .map(endpoint -> with(endpoint, query))
                .orElse(base + "/");
    }
}
