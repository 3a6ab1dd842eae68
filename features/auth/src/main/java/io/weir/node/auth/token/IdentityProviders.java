package io.weir.node.auth.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.formation.NodeSettings;
import io.weir.config.model.Credential;
import io.weir.config.model.Credential.TokenKeys;
import io.weir.config.model.SecretRef;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.Revocations.SessionRevoker;
import io.weir.node.auth.decide.FetchSchedule;
import io.weir.node.auth.decide.TokenRules;
import io.weir.node.auth.token.KeySet.PublicKeyParser;
import io.weir.node.auth.token.KeySource.Fetched;
import io.weir.node.auth.token.KeySource.ProviderMetadata;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.SecretText;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.text.SavedText;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's state for token issuers: their keys and verified tokens. It survives revisions that leave the issuer
 * unchanged. Thread-safe.
 */
public final class IdentityProviders {
    /** Queued verifications: less than one second of work on one core. */
    private static final int MAX_WAITING = 4_000;

    private static final long LEEWAY_SECONDS = 30;
    private static final long MAX_LOGOUT_AGE_SECONDS = 600;
    private static final String MAX_AGE = "max-age=";
    private static final int MAX_DIGITS = 9;

    private final Secrets secrets;
    private final Sealer sealing;
    private final SessionRevoker ends;
    private final TokenClock clock;
    private final NodeClock deadlines;
    private final BoundedWork work;
    private final ProviderClient providerCalls;
    private final KeyFetches fetches;
    private final FetchCounters counters = new FetchCounters();
    private final FetchCounters asked = new FetchCounters();
    /** Entries are collected once no snapshot uses them. */
    private final Cache<Source, KeySource> sources =
            Caffeine.newBuilder().weakValues().build();

    private final Cache<Validated, TokenValidator> validators =
            Caffeine.newBuilder().weakValues().build();

    private final Cache<Credential.Oidc, LoginFlow> logins =
            Caffeine.newBuilder().weakValues().build();

    private final Cache<String, String> renewals;

    private record Source(List<String> issuers, TokenKeys keys, String contentHash) {}

    /** Other keys need another validator, which has no tokens cached. */
    private record Validated(
            Credential credential, @Nullable Object source) {}

    /** @param workers where signatures are checked and files read; may block */
    public IdentityProviders(
            HttpCalls calls, Secrets secrets, Sealer sealing, Executor workers, SessionRevoker ends, NodeClock clock) {
        this(calls, secrets, sealing, workers, ends, TokenClock.of(clock), clock);
    }

    IdentityProviders(
            HttpCalls calls,
            Secrets secrets,
            Sealer sealing,
            Executor workers,
            SessionRevoker ends,
            TokenClock clock,
            NodeClock deadlines) {
        this.deadlines = deadlines;
        this.ends = ends;
        this.secrets = secrets;
        this.sealing = sealing;
        this.clock = clock;
        this.renewals = SessionRefresh.newRenewals(clock);
        this.work = new BoundedWork(workers, SignatureProvider.MAX_THREADS, MAX_WAITING);
        this.providerCalls = new ProviderClient(calls, secrets, workers);
        this.fetches = new KeyFetches(providerCalls);
    }

    public void registerMetrics(Metrics metrics) {
        metrics.counter("weir.jwks.fetched", "Sets of keys that were fetched", counters::good);
        metrics.counter("weir.jwks.failures", "Fetches of keys that failed", counters::failed);
        metrics.counter("weir.introspections", "Introspection requests that got a response", asked::good);
        metrics.counter("weir.introspections.failed", "Introspection requests without a response", asked::failed);
    }

    /**
     * Who verifies such tokens. Begins to fetch the keys, so that the first request finds them. Blocks on the disk.
     *
     * @throws StagingException when a secret that is referred to cannot be read here
     */
    public TokenValidator validator(Credential.Jwt jwt) {
        return validator(jwt, Map.of());
    }

    /** @param own the token endpoints of the configuration by their issuers, whose keys need no discovery */
    public TokenValidator validator(Credential.Jwt jwt, Map<String, OwnIssuer> own) {
        return validator(jwt, own, true);
    }

    /** @param eager whether the keys are fetched now, and not only for the first token */
    public TokenValidator validator(Credential.Jwt jwt, Map<String, OwnIssuer> own, boolean eager) {
        boolean byIssuer = jwt.keys() instanceof TokenKeys.Discovered keys
                && keys.document().isEmpty();
        if (byIssuer && jwt.issuers().size() > 1) {
            return new SeveralIssuers(
                    jwt.issuers(),
                    jwt.issuers().stream()
                            .map(issuer -> validator(jwt.of(issuer), own, eager))
                            .toList());
        }
        OwnIssuer local = byIssuer ? own.get(jwt.issuers().getFirst()) : null;
        if (local != null) {
            return validators.get(new Validated(jwt, local), _ -> verifier(jwt, new OwnIssuerKeys(local, clock)));
        }
        KeySource source = source(jwt.issuers(), jwt.keys());
        if (eager) {
            source.keys();
        }
        return validators.get(new Validated(jwt, source), _ -> verifier(jwt, source));
    }

    private JwtVerifier verifier(Credential.Jwt jwt, IssuerKeys keys) {
        // The cluster's own tokens stand for its API keys, whichever audience their client has asked for.
        List<String> audience = jwt.audience().isEmpty() && keys instanceof OwnIssuerKeys
                ? List.of(Credential.ANY_AUDIENCE)
                : jwt.audience();
        return new JwtVerifier(keys, new HashSet<>(jwt.algorithms()), rules(jwt, audience), work, clock);
    }

    /**
     * Who asks about such tokens. Blocks on the disk.
     *
     * @throws StagingException when a secret that is referred to cannot be read here
     */
    public TokenValidator validator(Credential.Introspection introspection) {
        check(introspection.trust());
        check(introspection.clientSecret());
        return validators.get(
                new Validated(introspection, null), _ -> new Introspector(introspection, providerCalls, clock, asked));
    }

    /**
     * Logins at an issuer. Blocks on the disk.
     *
     * @throws StagingException when a secret that is referred to cannot be read here, or the node cannot seal cookies
     */
    public LoginFlow logins(Credential.Oidc oidc, boolean eager) {
        if (!sealing.isAvailable()) {
            throw new StagingException("browser sessions must be encrypted. " + Sealer.NO_SECRET_MESSAGE);
        }
        check(oidc.clientSecret());
        KeySource source = source(List.of(oidc.issuer()), oidc.keys());
        if (eager) {
            source.keys();
        }
        return logins.get(oidc, _ -> {
            TokenRules rules = TokenRules.ofClient(oidc.issuer(), oidc.clientId(), LEEWAY_SECONDS, 0);
            JwtVerifier idTokens = JwtVerifier.ofIssuer(source, rules, work, clock);
            TokenRules logout =
                    TokenRules.ofClient(oidc.issuer(), oidc.clientId(), LEEWAY_SECONDS, MAX_LOGOUT_AGE_SECONDS);
            JwtVerifier logoutTokens = JwtVerifier.ofIssuer(source, logout, work, clock);
            return new LoginFlow(
                    oidc, source, idTokens, logoutTokens, providerCalls, sealing, ends, renewals, clock, deadlines);
        });
    }

    /** The dashboard's login, for settings that have one. Blocks on the disk. */
    public AdminLogins adminLogins(NodeSettings.AdminOidc oidc, Revocations revocations, Executor executor) {
        List<String> issuers = List.of(oidc.issuer());
        KeySource source = source(
                issuers, new TokenKeys.Discovered(Optional.empty(), oidc.trust().map(OidcAdminRoles::file), false));
        TokenRules rules =
                TokenRules.ofClient(oidc.issuer(), oidc.login().orElseThrow().clientId(), LEEWAY_SECONDS, 0);
        return new AdminLogins(
                oidc,
                source,
                JwtVerifier.ofIssuer(source, rules, work, clock),
                providerCalls,
                new AdminSessions(oidc, sealing, revocations, ends, clock),
                executor);
    }

    /** An HTTP client that trusts the given CAs. Does blocking file I/O. */
    public TrustedCalls calls(Optional<SecretRef> trust) {
        check(trust);
        return call -> providerCalls.send(call, trust);
    }

    private void check(SecretRef secret) {
        try {
            secrets.read(secret);
        } catch (IOException e) {
            throw new StagingException(String.valueOf(e.getMessage()));
        }
    }

    private static TokenRules rules(Credential.Jwt jwt, List<String> audience) {
        return new TokenRules(
                jwt.issuers(),
                Set.copyOf(audience),
                jwt.requiredClaims(),
                jwt.leeway().toSeconds(),
                jwt.maxAge().map(age -> Math.max(1, age.toSeconds())).orElse(0L),
                jwt.type().orElse(""),
                jwt.mapping().trustsEmail(),
                jwt.acceptsBound());
    }

    private KeySource source(List<String> issuers, TokenKeys keys) {
        if (keys instanceof TokenKeys.Published || keys instanceof TokenKeys.Discovered) {
            return sources.get(new Source(issuers, keys, ""), this::newSource);
        }
        String name = String.join(", ", issuers);
        SecretRef ref = keys instanceof TokenKeys.Kept kept ? kept.text() : ((TokenKeys.Shared) keys).secret();
        try {
            byte[] text = secrets.read(ref);
            Fetched local = KeyFetches.parse(keys, ref, text);
            return sources.get(
                    new Source(issuers, keys, Sha256.hex(text)),
                    _ -> source(name, () -> CompletableFuture.completedStage(local))
                            .startingWith(local));
        } catch (IOException e) {
            throw new StagingException("the keys of " + name + " cannot be used: " + e.getMessage());
        }
    }

    private KeySource newSource(Source of) {
        TokenKeys keys = of.keys;
        String name = String.join(", ", of.issuers);
        if (keys instanceof TokenKeys.Published published) {
            check(published.trust());
            return source(published.uri().toString(), () -> fetches.published(published.uri(), published.trust()));
        }
        TokenKeys.Discovered discovered = (TokenKeys.Discovered) keys;
        check(discovered.trust());
        URI document = discovered.document().orElseGet(() -> wellKnownUri(of.issuers.getFirst()));
        return source(name, () -> fetches.discovered(of.issuers, document, discovered));
    }

    private KeySource source(String name, Supplier<CompletionStage<KeySource.Fetched>> fetch) {
        return new KeySource(name, fetch, clock, counters);
    }

    /** OpenID Connect Discovery §4.1. */
    private static URI wellKnownUri(String issuer) {
        String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
        return URI.create(base + "/.well-known/openid-configuration");
    }

    /** Rejects the revision now rather than each token later. */
    private void check(Optional<SecretRef> trust) {
        trust.ifPresent(ref -> TlsContexts.trustedCertificates(ref, secrets));
    }

    /** The freshness lifetime of a response (RFC 9111 §5.2.2.1, {@code max-age}). */
    private static Duration freshness(HttpCalls.Reply reply, Duration usual) {
        for (String value : reply.fields().getOrDefault("cache-control", List.of())) {
            for (String directive : value.toLowerCase(Locale.ROOT).split(",")) {
                String word = directive.strip();
                String digits = word.startsWith(MAX_AGE) ? word.substring(MAX_AGE.length()) : "";
                boolean number = !digits.isEmpty()
                        && digits.length() <= MAX_DIGITS
                        && digits.chars().allMatch(c -> c >= '0' && c <= '9');
                if (number) {
                    return Duration.ofSeconds(Long.parseLong(digits));
                }
            }
        }
        return usual;
    }

    /** Fetches an issuer's keys from the configured location. Thread-safe. */
    private static final class KeyFetches {

        private final ProviderClient calls;

        KeyFetches(ProviderClient calls) {
            this.calls = calls;
        }

        /** Over HTTP. */
        CompletionStage<Fetched> published(URI uri, Optional<SecretRef> trust) {
            return calls.get(uri, trust).thenApply(reply -> {
                try {
                    return new Fetched(
                            PublicKeyParser.read(
                                    new String(reply.body(), StandardCharsets.UTF_8).replace(SavedText.MARK, "")),
                            freshness(reply, FetchSchedule.USUAL_FRESH));
                } catch (IOException e) {
                    throw new CompletionException(new IOException(uri + ": " + e.getMessage(), e));
                }
            });
        }

        /** Over HTTP, through the issuer's discovery document. */
        CompletionStage<Fetched> discovered(List<String> issuers, URI document, TokenKeys.Discovered keys) {
            return provider(issuers, document, keys)
                    .thenCompose(provider -> published(provider.keys(), keys.trust())
                            .thenApply(
                                    fetched -> new Fetched(fetched.keys(), fetched.freshFor(), Optional.of(provider))));
        }

        CompletionStage<ProviderMetadata> provider(List<String> issuers, URI document, TokenKeys.Discovered keys) {
            return calls.get(document, keys.trust()).thenApply(reply -> {
                try {
                    return ProviderMetadata.read(reply.body(), issuers, keys.plaintext());
                } catch (IOException e) {
                    throw new CompletionException(new IOException(document + ": " + e.getMessage(), e));
                }
            });
        }

        static Fetched parse(TokenKeys where, SecretRef ref, byte[] text) throws IOException {
            try {
                return new Fetched(
                        where instanceof TokenKeys.Kept
                                ? PublicKeyParser.read(Secrets.text(ref, text))
                                : shared(SecretText.decode(ref, text)),
                        FetchSchedule.USUAL_FRESH);
            } catch (IOException e) {
                throw new IOException(ref + ": " + e.getMessage(), e);
            }
        }

        private static KeySet shared(byte[] text) throws IOException {
            JwsKey key = JwsKey.ofSecret(text);
            if (key == null) {
                throw new IOException("a shared secret needs at least 32 bytes");
            }
            return new KeySet(List.of(key));
        }
    }

    /** Counts successful and failed calls to identity providers. Thread-safe. */
    static final class FetchCounters {
        private final LongAdder good = new LongAdder();
        private final LongAdder failed = new LongAdder();

        void count(boolean well) {
            (well ? good : failed).increment();
        }

        long good() {
            return good.sum();
        }

        long failed() {
            return failed.sum();
        }
    }

    /** An HTTP client that uses a policy's trusted CAs. Thread-safe, never blocks. */
    public interface TrustedCalls {
        /** @param call its own trust settings are replaced */
        CompletionStage<HttpCalls.Reply> send(HttpCalls.Call call);
    }
}
