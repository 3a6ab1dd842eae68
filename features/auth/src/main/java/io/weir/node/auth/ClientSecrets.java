package io.weir.node.auth;

import io.weir.node.auth.Authenticator.Result;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.state.StalenessGuard;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.Set;

/** Authenticates an OAuth 2 client: its id is the name of a consumer, and its secret is an API key of that consumer. Thread-safe. */
public final class ClientSecrets {
    private final ConsumerIndex consumers;
    private final Revocations revocations;
    private final FailedLoginLimiter guesses;

    /** Gets one call on the request's loop, which decides about the request. */
    public interface Callback {
        /** May return {@code WAIT}. */
        Outcome onValid(Identity identity, byte[] secret);

        Outcome onInvalid();

        /** The request has been denied with a problem of this status: 429 or 503. */
        Outcome onDenied(int status);
    }

    ClientSecrets(ConsumerIndex consumers, Revocations revocations, FailedLoginLimiter guesses) {
        this.consumers = consumers;
        this.revocations = revocations;
        this.guesses = guesses;
    }

    /**
     * A filter returns what this returns.
     *
     * @param ids the possible readings of the client id, in NFC
     * @param secrets those of the secret; not empty
     */
    public Outcome check(FilterContext exchange, Set<String> ids, List<byte[]> secrets, Callback then) {
        StalenessGuard freshness = revocations.freshness();
        if (!freshness.isStale(exchange.nowNanos())) {
            return examine(exchange, ids, secrets, then);
        }
        freshness.await(
                exchange.nowNanos(),
                exchange.loop(),
                current -> exchange.resume(
                        current
                                ? examine(exchange, ids, secrets, then)
                                : unavailable(exchange, StalenessGuard.OUT_OF_DATE, then)));
        return Outcome.WAIT;
    }

    private static Outcome unavailable(FilterContext exchange, Problem problem, Callback then) {
        exchange.deny(problem);
        return then.onDenied(problem.status());
    }

    @SuppressWarnings("ReferenceEquality") // UNKNOWN equals other invalid results
    private Outcome examine(FilterContext exchange, Set<String> ids, List<byte[]> secrets, Callback then) {
        if (consumers.rejectsCredentials()) {
            return unavailable(exchange, AuthenticateFilter.REVISION_NOT_LIVE, then);
        }
        if (guesses.rejectIfBlocked(exchange, "")) {
            return then.onDenied(429);
        }
        for (byte[] secret : secrets) {
            Result result = consumers.byKey(secret, 0, secret.length, exchange.log());
            if (result instanceof Result.ValidCredential valid) {
                return admit(exchange, ids, valid.identity(), secret, then);
            }
            if (result != ConsumerIndex.UNKNOWN && result instanceof Result.InvalidCredential invalid) {
                return reject(exchange, invalid.reason(), then);
            }
        }
        // Counted for the address only, as API keys are. A count for the name would let anyone block a client.
        byte[] guess = secrets.getFirst();
        long pause = guesses.charge(
                exchange,
                new FailedLogin("", 0, guess.length),
                guess,
                later -> exchange.resume(charged(exchange, later, then)));
        return pause == FailedLoginLimiter.WAIT ? Outcome.WAIT : charged(exchange, pause, then);
    }

    private Outcome admit(FilterContext exchange, Set<String> ids, Identity identity, byte[] secret, Callback then) {
        String name = identity.consumer().name();
        if (!ids.contains(name)) {
            return reject(exchange, DenialReason.WRONG_CREDENTIAL, then);
        }
        DenialReason lockOut = revocations.lockOut(name, identity.consumer().disabled());
        if (lockOut != null) {
            return reject(exchange, lockOut, then);
        }
        exchange.identify(identity);
        return then.onValid(identity, secret);
    }

    private static Outcome charged(FilterContext exchange, long pauseNanos, Callback then) {
        if (pauseNanos == 0) {
            return reject(exchange, DenialReason.WRONG_CREDENTIAL, then);
        }
        FailedLoginLimiter.reject(exchange, pauseNanos);
        return then.onDenied(429);
    }

    private static Outcome reject(FilterContext exchange, DenialReason reason, Callback then) {
        exchange.log().denialReason(reason);
        return then.onInvalid();
    }
}
