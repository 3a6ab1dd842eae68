package io.weir.node.auth.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Credential;
import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.ReplayDetector.Seen;
import io.weir.node.auth.token.KeySource.ProviderMetadata;
import io.weir.node.auth.token.Sessions.ProviderSessions;
import io.weir.node.auth.token.Sessions.SessionClaims;
import io.weir.node.auth.token.TokenValidator.Outcome;
import io.weir.node.state.CallContext;
import io.weir.node.state.HttpCalls;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refreshes sessions at the issuer (RFC 6749 §6, OpenID Connect Core §12). Many issuers end the session when a refresh
 * token is reused, so only one request per cookie refreshes, across all nodes. Thread-safe, never blocks.
 */
final class SessionRefresh {
    sealed interface RefreshResult {
        /** @param value of the session's cookie */
        record SessionRenewed(String value) implements RefreshResult {
            /** Omits the cookie. */
            @Override
            public String toString() {
                return "a session that was refreshed";
            }
        }

        /** The issuer has ended it. */
        record SessionEnded() implements RefreshResult {}

        /** The issuer is unavailable. */
        record Unknown() implements RefreshResult {}

        /** Another node is refreshing and may already have consumed the refresh token. */
        record Elsewhere() implements RefreshResult {}

        SessionEnded OVER = new SessionEnded();
        Unknown UNKNOWN = new Unknown();
        Elsewhere ELSEWHERE = new Elsewhere();
    }

    /** How long a request waits. */
    private static final Duration WAIT = Duration.ofSeconds(3);

    /** The call goes on after the wait, because its response may have the only valid refresh token. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** How long a browser that has missed its new cookie can still get it. */
    private static final Duration RENEWAL_KEPT = Duration.ofMinutes(10);

    private static final int MAX_RENEWAL_BYTES = 8 * 1024 * 1024;
    /** How long requests with the old cookie get the same result. */
    private static final long REMEMBERED_SECONDS = 30;

    private static final Duration QUIET = Duration.ofSeconds(10);
    private static final long MAX_JITTER_MILLIS = 300;
    private static final int MAX_REMEMBERED = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(SessionRefresh.class);

    private final Credential.Oidc policy;
    private final JwtVerifier idTokens;
    private final ProviderClient calls;
    private final Sessions sessions;
    private final KeySource source;
    private final NodeClock deadlines;
    private final Consumer<SessionToken> ended;
    private final TokenClock clock;
    private final Cache<String, CompletableFuture<RefreshResult>> recent;

    /** The new cookies, by the generation of those that they replace. */
    private final Cache<String, String> renewals;
    /** The end of the backoff after an issuer failure, in monotonic nanoseconds. */
    private volatile long quietUntil;

    /** @param ended is given each session that the issuer ends */
    SessionRefresh(
            Credential.Oidc policy,
            JwtVerifier idTokens,
            ProviderClient calls,
            Sessions sessions,
            KeySource source,
            Cache<String, String> renewals,
            Consumer<SessionToken> ended,
            TokenClock clock,
            NodeClock deadlines) {
        this.policy = policy;
        this.idTokens = idTokens;
        this.calls = calls;
        this.sessions = sessions;
        this.source = source;
        this.deadlines = deadlines;
        this.recent = Caffeine.newBuilder()
                .ticker(clock::nanos)
                .maximumSize(MAX_REMEMBERED)
                .expireAfterWrite(Duration.ofSeconds(REMEMBERED_SECONDS))
                .build();
        this.renewals = renewals;
        this.ended = ended;
        this.clock = clock;
        this.quietUntil = clock.nanos();
    }

    /** One for the node, so that new cookies outlast a change of their policy. */
    static Cache<String, String> newRenewals(TokenClock clock) {
        return Caffeine.newBuilder()
                .ticker(clock::nanos)
                .maximumWeight(MAX_RENEWAL_BYTES)
                .<String, String>weigher((_, value) -> value.length())
                .expireAfterWrite(RENEWAL_KEPT)
                .build();
    }

    /** {@code then} is run on {@code loop}, once, never within this call. */
    void refresh(
            SessionToken session,
            ReplayDetector replays,
            CallContext context,
            Executor loop,
            Consumer<RefreshResult> then) {
        String generation = generation(session);
        String renewal = renewals.getIfPresent(generation);
        if (renewal != null) {
            loop.execute(() -> then.accept(new RefreshResult.SessionRenewed(renewal)));
            return;
        }
        CompletableFuture<RefreshResult> mine = new CompletableFuture<>();
        CompletableFuture<RefreshResult> others = recent.asMap().putIfAbsent(generation, mine);
        (others == null ? mine : others)
                .whenCompleteAsync(
                        (result, failure) -> then.accept(failure == null ? result : RefreshResult.UNKNOWN), loop);
        if (others != null) {
            return;
        }
        Runnable elect = () -> replays.check(mark(generation), loop, seen -> {
            if (seen == Seen.FIRST && clock.nanos() - quietUntil >= 0) {
                ask(session, calls.within(context), loop, mine);
            } else {
                mine.complete(seen == Seen.AGAIN ? RefreshResult.ELSEWHERE : RefreshResult.UNKNOWN);
            }
        });
        // Nodes that check a mark at the same moment can all lose. A trial mark detects rivals, which then spread out.
        replays.check(mark("trial " + generation), loop, seen -> {
            if (seen == Seen.AGAIN) {
                CompletableFuture.delayedExecutor(
                                ThreadLocalRandom.current().nextLong(MAX_JITTER_MILLIS), TimeUnit.MILLISECONDS, loop)
                        .execute(elect);
            } else {
                elect.run();
            }
        });
    }

    private static String generation(SessionToken session) {
        return session.id() + " " + session.checked();
    }

    /** The mark changes periodically, in case the refreshing node has died. */
    private ReplayDetector.Mark mark(String generation) {
        long now = clock.seconds();
        String id = "refresh\n" + generation + "\n" + now / REMEMBERED_SECONDS;
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(id.getBytes(StandardCharsets.UTF_8)));
        return new ReplayDetector.Mark(hash.getLong(), hash.getLong(), now, 0, now + 2 * REMEMBERED_SECONDS);
    }

    private void ask(
            SessionToken session, ProviderClient client, Executor loop, CompletableFuture<RefreshResult> then) {
        Runnable cancel = deadlines.onDeadline(WAIT, () -> {
            if (!then.isDone()) {
                then.complete(failed(new IOException("it did not respond in time")));
            }
        });
        then.thenRun(cancel);
        // A node that has just started, or has had no logins for a day, first needs the discovery document.
        if (source.keys() != null || !source.await(loop, () -> post(session, client, loop, then))) {
            post(session, client, loop, then);
        }
    }

    private void post(
            SessionToken session, ProviderClient client, Executor loop, CompletableFuture<RefreshResult> then) {
        Optional<ProviderMetadata> metadata = source.keys() == null ? Optional.empty() : source.provider();
        Optional<URI> endpoint = metadata.flatMap(ProviderMetadata::token);
        if (endpoint.isEmpty()) {
            then.complete(RefreshResult.UNKNOWN);
            return;
        }
        client.post(
                        endpoint.get(),
                        Map.of("grant_type", "refresh_token", "refresh_token", session.refreshToken()),
                        metadata.orElseThrow().client(policy),
                        policy.keys().trust(),
                        TIMEOUT)
                .thenCompose(reply -> refreshed(session, reply, client, loop))
                .whenComplete((result, failure) -> {
                    RefreshResult refreshed = failure == null ? result : failed(failure);
                    if (refreshed instanceof RefreshResult.SessionEnded) {
                        ended.accept(session);
                    }
                    if (!then.complete(refreshed)) {
                        recent.put(generation(session), CompletableFuture.completedFuture(refreshed));
                    }
                });
    }

    private RefreshResult failed(Throwable failure) {
        if (ProviderClient.isRejection(failure)) {
            return RefreshResult.OVER;
        }
        quietUntil = clock.nanos() + QUIET.toNanos();
        LOG.warn("{} does not refresh sessions: {}", policy.issuer(), KeySource.reason(failure));
        return RefreshResult.UNKNOWN;
    }

    private CompletionStage<RefreshResult> refreshed(
            SessionToken session, HttpCalls.Reply reply, ProviderClient client, Executor loop) {
        Map<String, Object> response = StrictJson.object(reply.body());
        if (response == null) {
            return CompletableFuture.failedFuture(new IOException("the token response is invalid"));
        }
        SessionToken.Grant grant = sessions.granted(response, session.refreshToken());
        return claims(response, client, loop).handle((claims, failure) -> {
            if (failure != null) {
                // The old refresh token may be used up. The session gets the new tokens, and its claims stay due.
                LOG.warn(
                        "the claims of a session at {} were not refreshed: {}",
                        policy.issuer(),
                        KeySource.reason(failure));
                return renewed(
                        session,
                        null,
                        new SessionToken.Grant(
                                session.checked(), grant.refreshToken(), grant.accessToken(), grant.accessEnd()));
            }
            RefreshResult result = withClaims(session, claims, response, grant);
            if (result instanceof RefreshResult.SessionRenewed renewal) {
                renewals.put(generation(session), renewal.value());
            }
            return result;
        });
    }

    private RefreshResult withClaims(
            SessionToken session,
            @Nullable Map<String, Object> claims,
            Map<String, Object> response,
            SessionToken.Grant grant) {
        if (claims == null) {
            return renewed(session, null, grant);
        }
        if (!Claims.text(session.claims(), "sub").equals(Claims.text(claims, "sub"))) {
            return RefreshResult.OVER; // OpenID Connect Core §5.3.2, §12.2
        }
        if (idToken(response).isEmpty() && lacksIdentity(session, claims)) {
            if (policy.session().refresh().isEmpty()) {
                return renewed(session, null, grant);
            }
            LOG.warn(
                    "a session at {} ends, because its refresh has no ID token and UserInfo lacks its groups or its consumer",
                    policy.issuer());
            return RefreshResult.OVER;
        }
        Map<String, Object> kept = new HashMap<>(SessionClaims.of(policy, claims, scope(session, response)));
        Object id = session.claims().get(ProviderSessions.ID);
        if (id != null) {
            kept.putIfAbsent(ProviderSessions.ID, id);
        }
        return renewed(session, kept, grant);
    }

    /** UserInfo often has fewer claims than the ID token, so a missing one does not mean that the user has lost it. */
    private boolean lacksIdentity(SessionToken session, Map<String, Object> userInfo) {
        return Stream.concat(Stream.of(policy.mapping().consumer()), policy.mapping().groups().stream())
                .anyMatch(name -> Claims.at(userInfo, name) == null
                        && (Claims.at(session.claims(), name) != null || Claims.isIncomplete(session.claims(), name)));
    }

    /** A response without a scope grants no more than the login did (RFC 6749 §6). */
    private String scope(SessionToken session, Map<String, Object> response) {
        String scope = Claims.text(response, "scope");
        List<String> before = Claims.words(session.claims(), policy.mapping().scopes());
        return !scope.isEmpty()
                ? scope
                : policy.scopes().stream()
                        .filter(one -> one.equals("openid") || before.contains(one))
                        .collect(Collectors.joining(" "));
    }

    /** @param claims null to keep the old ones */
    private RefreshResult renewed(
            SessionToken session, @Nullable Map<String, Object> claims, SessionToken.Grant grant) {
        String value = sessions.refreshed(session, claims, grant);
        if (value == null) {
            LOG.warn("a session at {} does not fit into its cookies any more: keep fewer claims", policy.issuer());
        }
        return value == null ? RefreshResult.OVER : new RefreshResult.SessionRenewed(value);
    }

    /** The claims of the new ID token, or else from user info; null if there are no new claims. */
    private CompletionStage<@Nullable Map<String, Object>> claims(
            Map<String, Object> response, ProviderClient client, Executor loop) {
        Optional<UserInfo> userInfo =
                UserInfo.of(policy, client, source.provider().flatMap(ProviderMetadata::userInfo), response);
        String idToken = idToken(response);
        if (!idToken.isEmpty()) {
            CompletionStage<Map<String, Object>> claims = verified(idToken.getBytes(StandardCharsets.ISO_8859_1), loop);
            return userInfo.isEmpty() ? claims : claims.thenCompose(userInfo.get()::complete);
        }
        return userInfo.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : userInfo.get().fetch();
    }

    /** Empty if there is none, which some providers write as an empty string. */
    private static String idToken(Map<String, Object> response) {
        return response.get("id_token") instanceof String token ? token : "";
    }

    private CompletionStage<Map<String, Object>> verified(byte[] token, Executor loop) {
        CompletableFuture<Outcome> later = new CompletableFuture<>();
        Outcome now = idTokens.verify(Sha256.of(token), token, loop, later::complete);
        if (now != null) {
            later.complete(now);
        }
        return later.thenApply(outcome -> {
            if (outcome instanceof Outcome.Good good) {
                return good.claims();
            }
            throw new CompletionException(new IOException("its ID token is invalid"));
        });
    }
}
