package io.weir.node.auth.token;

import static io.weir.config.model.Credential.ClientAuth.CLIENT_SECRET_BASIC;
import static io.weir.config.model.Credential.ClientAuth.CLIENT_SECRET_POST;

import io.weir.config.model.Credential;
import io.weir.config.parse.ServerUrls;
import io.weir.node.auth.decide.FetchSchedule;
import io.weir.node.auth.decide.TokenRules;
import io.weir.node.auth.token.IdentityProviders.FetchCounters;
import io.weir.node.support.Failures;
import io.weir.policy.api.support.Claims;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An issuer's keys, prefetched and refreshed according to {@link FetchSchedule}, one fetch at a time. Callers without
 * keys wait for the running fetch. Thread-safe, never blocks; {@link #keys} takes no lock.
 */
final class KeySource implements IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(KeySource.class);
    private static final int MAX_WAITING = 10_000;

    /**
     * @param freshFor the lifetime given by the publisher
     * @param provider the discovery document, if used
     */
    record Fetched(KeySet keys, Duration freshFor, Optional<ProviderMetadata> provider) {
        Fetched(KeySet keys, Duration freshFor) {
            this(keys, freshFor, Optional.empty());
        }
    }

    private final String name;
    private final Supplier<CompletionStage<Fetched>> fetch;
    private final TokenClock clock;
    private final FetchCounters counters;
    private final List<Runnable> waiting = new ArrayList<>();

    private volatile @Nullable KeySet keys;
    private volatile long fetchedSeconds = Long.MIN_VALUE;
    private volatile Optional<ProviderMetadata> provider = Optional.empty();
    /** Nothing is due before this time, in monotonic nanoseconds. */
    private volatile long quietUntil;

    private volatile boolean overdue;

    private FetchSchedule schedule = FetchSchedule.START;
    private boolean fetching;

    /**
     * @param name for logs; must not contain secrets
     * @param fetch must not block, and must complete in bounded time
     */
    KeySource(String name, Supplier<CompletionStage<Fetched>> fetch, TokenClock clock, FetchCounters counters) {
        this.name = name;
        this.fetch = fetch;
        this.clock = clock;
        this.counters = counters;
        this.quietUntil = clock.nanos();
    }

    /** Sets the initial keys. */
    KeySource startingWith(Fetched known) {
        synchronized (this) {
            keys = known.keys();
            fetchedSeconds = clock.seconds();
            schedule = schedule.succeeded(clock.nanos(), known.freshFor());
        }
        return this;
    }

    /** Starts a fetch if one is due. */
    @Override
    public @Nullable KeySet keys() {
        long now = clock.nanos();
        if (now - quietUntil >= 0) {
            refreshIfDue(now);
        }
        return keys;
    }

    private void refreshIfDue(long now) {
        boolean begin;
        synchronized (this) {
            if (!schedule.isUsable(now)) {
                keys = null;
            }
            quietUntil = now + Duration.ofSeconds(1).toNanos();
            begin = !fetching && schedule.isDue(now);
            fetching |= begin;
            overdue = fetching && schedule.isOverdue(now);
        }
        if (begin) {
            begin(now);
        }
    }

    /** The discovery document from the last fetch. */
    Optional<ProviderMetadata> provider() {
        return provider;
    }

    @Override
    public boolean await(Executor loop, Runnable then) {
        return await(loop, then, false);
    }

    @Override
    public boolean areOverdue() {
        return overdue;
    }

    @Override
    public boolean areOlderThan(long unixSeconds) {
        return fetchedSeconds < unixSeconds;
    }

    /** Bounded by {@link FetchSchedule#maySearch}. */
    @Override
    public boolean refetch(Executor loop, Runnable then) {
        return await(loop, then, true);
    }

    private boolean await(Executor loop, Runnable then, boolean searching) {
        long now = clock.nanos();
        boolean begin;
        synchronized (this) {
            if (!searching && keys != null && !overdue && schedule.isUsable(now)) {
                // The keys arrived after the caller checked.
                loop.execute(then);
                return true;
            }
            begin = !fetching && (schedule.isDue(now) || (searching && schedule.maySearch(now)));
            if ((!fetching && !begin) || waiting.size() >= MAX_WAITING) {
                return false;
            }
            schedule = searching && begin ? schedule.search(now) : schedule;
            fetching = true;
            waiting.add(() -> loop.execute(then));
        }
        if (begin) {
            begin(now);
        }
        return true;
    }

    private void begin(long began) {
        try {
            fetch.get().whenComplete((fetched, failure) -> ended(began, fetched, failure));
        } catch (RuntimeException e) {
            ended(began, null, e);
        }
    }

    private void ended(long began, @Nullable Fetched fetched, @Nullable Throwable failure) {
        List<Runnable> waiters;
        synchronized (this) {
            if (fetched != null) {
                keys = fetched.keys();
                fetchedSeconds = clock.seconds();
                provider = fetched.provider();
                schedule = schedule.succeeded(clock.nanos(), fetched.freshFor());
            } else {
                schedule = schedule.failed(began);
            }
            fetching = false;
            overdue = false;
            waiters = new ArrayList<>(waiting);
            waiting.clear();
        }
        counters.count(fetched != null);
        if (fetched == null) {
            LOG.warn("the keys of {} cannot be fetched: {}", name, reason(failure));
        }
        waiters.forEach(Runnable::run);
    }

    static String reason(@Nullable Throwable failure) {
        if (failure == null) {
            return "no response";
        }
        Throwable cause = Failures.unwrap(failure);
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }

    /**
     * The relevant parts of an issuer's metadata (OpenID Connect Discovery §3).
     *
     * @param keys the JWKS URL
     */
    record ProviderMetadata(
            URI keys,
            Optional<URI> authorization,
            Optional<URI> token,
            Optional<URI> userInfo,
            Optional<URI> endSession,
            Credential.ClientAuth clientAuth) {
        private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

        /** @throws IOException if it is invalid or names another issuer (§4.3) */
        static ProviderMetadata read(byte[] text, List<String> issuers, boolean plaintextKeys) throws IOException {
            Map<String, Object> document = StrictJson.object(text);
            if (document == null) {
                throw new IOException("it is not a JSON object");
            }
            if (!TokenRules.isIssuer(issuers, document.get("issuer"))) {
                throw new IOException("it does not belong to the issuer " + String.join(" or ", issuers));
            }
            return new ProviderMetadata(
                    uri(document, "jwks_uri", plaintextKeys)
                            .orElseThrow(() -> new IOException("it has no usable jwks_uri")),
                    uri(document, "authorization_endpoint"),
                    uri(document, "token_endpoint"),
                    uri(document, "userinfo_endpoint"),
                    uri(document, "end_session_endpoint"),
                    clientAuth(Claims.values(document, "token_endpoint_auth_methods_supported")));
        }

        /** HTTP Basic is the default (§3). */
        private static Credential.ClientAuth clientAuth(List<String> supported) {
            return supported.contains(CLIENT_SECRET_POST.word()) && !supported.contains(CLIENT_SECRET_BASIC.word())
                    ? CLIENT_SECRET_POST
                    : CLIENT_SECRET_BASIC;
        }

        /** The gateway's credentials for the token endpoint. */
        ProviderClient.Client client(Credential.Oidc policy) {
            return new ProviderClient.Client(
                    policy.clientId(),
                    policy.clientSecret(),
                    policy.clientAuth().orElse(clientAuth));
        }

        /** Requires TLS or loopback: an attacker who could replace keys in transit could sign tokens. */
        private static Optional<URI> uri(Map<String, Object> document, String name) {
            return uri(document, name, false);
        }

        private static Optional<URI> uri(Map<String, Object> document, String name, boolean plaintext) {
            if (!(document.get(name) instanceof String text)) {
                return Optional.empty();
            }
            try {
                URI uri = new URI(text);
                String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
                String host = ServerUrls.host(uri).toLowerCase(Locale.ROOT);
                boolean secure = scheme.equals("https")
                        || (scheme.equals("http")
                                && (plaintext || LOOPBACK.matcher(host).matches()));
                return secure && !host.isEmpty() && uri.getRawUserInfo() == null ? Optional.of(uri) : Optional.empty();
            } catch (URISyntaxException _) {
                return Optional.empty();
            }
        }
    }
}
