package io.weir.node.filter.auth.token;

import com.nimbusds.jose.util.Base64URL;
import io.weir.config.model.Credential;
import io.weir.node.filter.auth.token.SessionRefresh.Refreshed;
import io.weir.node.state.Replays;
import io.weir.node.state.Sealing;
import io.weir.node.state.SessionEnds;
import io.weir.protocol.hash.Sha256;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logins of browsers at one issuer (OpenID Connect Core §3.1: code flow, with PKCE): where a browser is sent, and what
 * becomes of the answer that it brings. Nothing is kept between the two but by the browser. Thread-safe, never blocks.
 */
public final class Logins {
    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
    private static final int MAX_AT_ONCE = 1_000;
    /** How long a browser may take for a login. */
    public static final int GOOD_FOR_SECONDS = 600;
    /** How long a browser remembers where it wanted to go; a login is good for less. */
    public static final int REMEMBERED_SECONDS = 3_600;

    /** A browser that is to be sent to the issuer. */
    public record Start(String location, String cookie, String value) {
        /** Never the cookie. */
        @Override
        public String toString() {
            return "a login that begins";
        }
    }

    /** What a browser brought back. */
    public record Return(String state, String code, String issuer) {
        /** Never the code. */
        @Override
        public String toString() {
            return "a response of an issuer";
        }
    }

    /** What became of a login. */
    public sealed interface Ended {
        /**
         * @param cookie the session's value
         * @param returnTo path and query on this host
         */
        record In(String cookie, String returnTo) implements Ended {
            /** Never the cookie. */
            @Override
            public String toString() {
                return "a login that succeeded";
            }
        }

        /**
         * It is refused: not this browser's, or not what the issuer says.
         *
         * @param returnTo where the browser wanted to go, as far as that is known
         */
        record Failed(String returnTo) implements Ended {}

        /** The browser came back too late; it may begin again. */
        record Late(String returnTo) implements Ended {}

        /** The issuer does not answer. */
        record Unknown() implements Ended {}

        Unknown UNKNOWN = new Unknown();
    }

    private final Credential.Oidc policy;
    private final KeySource source;
    private final Sealing sealing;
    private final Clock clock;
    private final Sessions sessions;
    private final Redemption redemption;
    private final SessionRefresh refresh;
    private final LogoutTokens logouts;
    private final SessionEnds ends;
    private final LoginStates states = new LoginStates();
    private final AtomicInteger ending = new AtomicInteger();

    Logins(
            Credential.Oidc policy,
            KeySource source,
            TokenVerifier idTokens,
            TokenJudge logoutTokens,
            ProviderCalls calls,
            Sealing sealing,
            SessionEnds ends,
            Clock clock) {
        this.policy = policy;
        this.source = source;
        this.sealing = sealing;
        this.ends = ends;
        this.clock = clock;
        this.sessions = new Sessions(policy, sealing, clock);
        this.redemption = new Redemption(policy, idTokens, calls, sessions);
        this.refresh = new SessionRefresh(
                policy, idTokens, calls, sessions, this::provider, session -> end(session, "identity provider"), clock);
        this.logouts = new LogoutTokens(policy, logoutTokens, ends, clock);
    }

    public Sessions sessions() {
        return sessions;
    }

    /**
     * Asks the issuer anew about somebody whose session is {@link Sessions#isStale}.
     *
     * @param then run on {@code loop}, once, never within this call: a new value for the session's cookie, with what is known
     *     already where the issuer cannot be asked; empty: the issuer has ended it; null: the cookie stays as it is
     */
    public void refresh(SessionToken session, Replays replays, Executor loop, Consumer<@Nullable String> then) {
        refresh.refresh(session, replays, loop, refreshed -> then.accept(cookieAfter(session, refreshed)));
    }

    private @Nullable String cookieAfter(SessionToken session, Refreshed refreshed) {
        if (refreshed instanceof Refreshed.Anew anew) {
            return anew.value();
        }
        if (refreshed instanceof Refreshed.Over) {
            return "";
        }
        return refreshed instanceof Refreshed.Unknown ? sessions.renewed(session) : null;
    }

    /**
     * Ends a session on all nodes, with copies of its cookie and all that is open.
     *
     * @param by who ends it
     */
    public void end(SessionToken session, String by) {
        Instant forget =
                Instant.ofEpochSecond(session.started()).plus(policy.session().lifetime());
        ends.end(session.id(), forget, by).whenComplete((done, failure) -> {
            if (failure != null || !done) {
                LOG.warn("a session at {} was ended, but not on all nodes", policy.issuer());
            }
        });
    }

    /**
     * Ends the sessions that the issuer names in a logout token (OpenID Connect Back-Channel Logout §2.5).
     *
     * @param then run on {@code loop}, once, maybe within this call: the status that the issuer is answered
     */
    public void endSessions(byte[] logoutToken, Replays replays, Executor loop, IntConsumer then) {
        logouts.take(
                logoutToken,
                replays,
                loop,
                result -> then.accept(
                        switch (result) {
                            case DONE -> 200;
                            case BAD -> 400;
                            case UNKNOWN -> 503;
                        }));
    }

    /** Whether it is known where logins end; not so on a node that has just begun to ask the issuer. */
    public boolean isReady() {
        return provider().flatMap(ProviderDocument::token).isPresent();
    }

    /** Waits until more is known of the issuer; {@link KeySource#await}. */
    public boolean await(Executor loop, Runnable then) {
        return source.await(loop, then);
    }

    private Optional<ProviderDocument> provider() {
        return source.keys() == null ? Optional.empty() : source.provider();
    }

    /**
     * Where a browser is sent to log in; null while nothing is known of the issuer.
     *
     * @param base how the browser reached this host
     * @param returnTo path and query where it is sent afterwards, on this host
     */
    public @Nullable Start start(String base, String returnTo) {
        Optional<URI> endpoint = provider().flatMap(ProviderDocument::authorization);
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

    /** A page whose address is too long for a cookie is left without its query, or for the first one. */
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

    /** Whether it looks like one of ours. */
    public static boolean isState(String text) {
        return text.length() == LoginTicket.STATE_LENGTH
                && text.chars().allMatch(c -> c == '-' || c == '_' || (c < 0x7f && Character.isLetterOrDigit(c)));
    }

    /** The cookie of a login under way: several tabs have several. */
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

    private static String sha256(String text) {
        return Base64URL.encode(Sha256.of(text.getBytes(StandardCharsets.US_ASCII)))
                .toString();
    }

    private static String with(URI endpoint, Map<String, String> query) {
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
     * Goes on with what a browser brought back.
     *
     * @param cookie the value of the cookie of {@link #cookie}
     * @param then run on {@code loop}, once, where the answer is null
     */
    public @Nullable Ended end(Return brought, String cookie, Executor loop, Consumer<Ended> then) {
        LoginTicket ticket = LoginTicket.open(sealing, name(brought.state), brought.state, cookie);
        boolean issuers = brought.issuer.isEmpty() || brought.issuer.equals(policy.issuer());
        if (ticket == null || !issuers || brought.code.isEmpty()) {
            return new Ended.Failed(ticket == null ? "/" : ticket.returnTo());
        }
        if (ticket.isLate(clock.seconds())) {
            return new Ended.Late(ticket.returnTo());
        }
        Optional<URI> endpoint = provider().flatMap(ProviderDocument::token);
        if (endpoint.isEmpty() || ending.incrementAndGet() > MAX_AT_ONCE) {
            endpoint.ifPresent(any -> ending.decrementAndGet());
            return Ended.UNKNOWN;
        }
        try {
            redemption.begin(endpoint.get(), brought.code, ticket, loop, ended -> {
                ending.decrementAndGet();
                then.accept(ended);
            });
            return null;
        } catch (RejectedExecutionException full) {
            ending.decrementAndGet();
            return Ended.UNKNOWN;
        }
    }

    /** Where a browser is sent after its session was ended here: to end the issuer's too, if it says where. */
    public String afterLogout(String base) {
        return provider()
                .flatMap(ProviderDocument::endSession)
                .map(endpoint ->
                        with(endpoint, Map.of("client_id", policy.clientId(), "post_logout_redirect_uri", base + "/")))
                .orElse(base + "/");
    }
}
