package io.weir.node.auth.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Credential;
import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.ReplayDetector.Seen;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.Revocations.SessionRevoker;
import io.weir.node.auth.token.Sessions.ProviderSessions;
import io.weir.node.auth.token.TokenValidator.Outcome;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends sessions on notification by their issuer (OpenID Connect Back-Channel Logout 1.0). Thread-safe, never blocks. */
final class LogoutTokens {
    enum Result {
        DONE,
        /** Not a logout token from this issuer for this client. */
        BAD,
        /** The token cannot be checked or the sessions cannot be ended now. */
        UNKNOWN
    }

    static final long LEEWAY_SECONDS = 30;
    private static final int MAX_UNFINISHED = 10_000;
    private static final String EVENT = "http://schemas.openid.net/event/backchannel-logout";
    private static final Logger LOG = LoggerFactory.getLogger(LogoutTokens.class);

    private final Credential.Oidc policy;
    private final TokenValidator judge;
    private final ProviderSessions names;
    private final SessionRevoker ends;
    private final TokenClock clock;

    /** The ids of the tokens whose revocations have not reached the cluster, although this node may have them. */
    private final Cache<String, Boolean> unfinished =
            Caffeine.newBuilder().maximumSize(MAX_UNFINISHED).build();

    LogoutTokens(Credential.Oidc policy, TokenValidator judge, SessionRevoker ends, TokenClock clock) {
        this.policy = policy;
        this.judge = judge;
        this.names = new ProviderSessions(policy);
        this.ends = ends;
        this.clock = clock;
    }

    /** {@code then} is run on {@code loop}, once, maybe within this call. */
    void take(byte[] token, ReplayDetector replays, Revocations revocations, Executor loop, Consumer<Result> then) {
        Outcome now = judge.verify(
                Sha256.of(token), token, loop, outcome -> verified(outcome, replays, revocations, loop, then));
        if (now != null) {
            verified(now, replays, revocations, loop, then);
        }
    }

    private void verified(
            Outcome outcome, ReplayDetector replays, Revocations revocations, Executor loop, Consumer<Result> then) {
        if (!(outcome instanceof Outcome.Good good) || !isLogout(good.claims())) {
            then.accept(outcome instanceof Outcome.Unknown ? Result.UNKNOWN : Result.BAD);
            return;
        }
        Map<String, Object> claims = good.claims();
        replays.check(mark(claims), loop, seen -> {
            if (seen == Seen.AGAIN && isApplied(claims, revocations)) {
                // Another revocation would also end the sessions that have begun since.
                then.accept(Result.DONE);
            } else {
                end(claims, loop, then);
            }
        });
    }

    /** The issuer repeats a token after a failure or a lost response. */
    private boolean isApplied(Map<String, Object> claims, Revocations revocations) {
        Long issued = Claims.seconds(claims.get("iat"));
        return issued != null
                && unfinished.getIfPresent(Claims.text(claims, "jti")) == null
                && ended(claims).stream()
                        .allMatch(
                                name -> revocations.revokedAtMillis(Revocations.Kind.SESSION, name) >= issued * 1_000);
    }

    private List<String> ended(Map<String, Object> claims) {
        return names.ended(Claims.text(claims, ProviderSessions.ID), Claims.text(claims, "sub"));
    }

    /** The checks of §2.6 that are specific to logout tokens. */
    private static boolean isLogout(Map<String, Object> claims) {
        return claims.get("events") instanceof Map<?, ?> events
                && events.get(EVENT) instanceof Map<?, ?>
                && !claims.containsKey("nonce")
                && claims.containsKey("exp")
                && !Claims.text(claims, "jti").isEmpty()
                && (claims.get("sub") instanceof String || claims.get(ProviderSessions.ID) instanceof String);
    }

    private ReplayDetector.Mark mark(Map<String, Object> claims) {
        String id = "logout\n" + policy.issuer() + "\n" + Claims.text(claims, "jti");
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(id.getBytes(StandardCharsets.UTF_8)));
        Long issued = Claims.seconds(claims.get("iat"));
        Long end = Claims.seconds(claims.get("exp"));
        long now = clock.seconds();
        return new ReplayDetector.Mark(
                hash.getLong(),
                hash.getLong(),
                issued == null ? now : issued,
                LEEWAY_SECONDS,
                (end == null ? now : end) + LEEWAY_SECONDS + 1);
    }

    private void end(Map<String, Object> claims, Executor loop, Consumer<Result> then) {
        Instant forget =
                Instant.ofEpochSecond(clock.seconds()).plus(policy.session().lifetime());
        String id = Claims.text(claims, "jti");
        unfinished.put(id, true);
        List<CompletableFuture<Boolean>> ending = ended(claims).stream()
                .map(name -> ends.end(name, forget, "back-channel logout")
                        .exceptionally(_ -> false)
                        .toCompletableFuture())
                .toList();
        CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new))
                .whenCompleteAsync(
                        (_, _) -> {
                            boolean done = ending.stream().allMatch(CompletableFuture::join);
                            if (done) {
                                unfinished.invalidate(id);
                            } else {
                                LOG.warn("sessions that {} has ended could not be ended on all nodes", policy.issuer());
                            }
                            then.accept(done ? Result.DONE : Result.UNKNOWN);
                        },
                        loop);
    }
}
