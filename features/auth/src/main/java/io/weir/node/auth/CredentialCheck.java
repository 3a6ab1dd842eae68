package io.weir.node.auth;

import io.weir.node.auth.Authenticators.AnonymousAuthenticator;
import io.weir.node.auth.decide.CredentialRequirement;
import io.weir.node.auth.decide.CredentialRequirement.State;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Checks the credentials of one request in order. Runs on the exchange's loop. */
final class CredentialCheck implements Authenticator.AuthCallback {
    private final AuthenticateFilter filter;
    private final FilterContext exchange;
    private final Authenticator[] authenticators;
    private final CredentialRequirement need;
    private final Authenticator.Result[] results;
    private final State[] standings;
    private int next;
    private boolean wrong;
    private boolean waits;
    private boolean dry;

    CredentialCheck(
            AuthenticateFilter filter,
            FilterContext exchange,
            Authenticator[] authenticators,
            CredentialRequirement need) {
        this.filter = filter;
        this.exchange = exchange;
        this.authenticators = authenticators;
        this.need = need;
        results = new Authenticator.Result[authenticators.length];
        standings = new State[authenticators.length];
        Arrays.fill(results, Authenticator.Result.ABSENT);
        Arrays.fill(standings, State.OPEN);
    }

    Outcome run() {
        while (next < authenticators.length) {
            Authenticator authenticator = authenticators[next];
            if (!need.needs(next, standings)) {
                filter.strip(next, exchange);
                next++;
                continue;
            }
            if (authenticator instanceof ForwardAuthenticator) {
                // Its response is final, so a login listed before it must start now.
                Outcome begun = filter.beginLogin(exchange, need, results, standings, next);
                if (begun != null) {
                    return begun;
                }
            }
            Authenticator.Result result = dry && !isHarmless(authenticator)
                    ? Authenticator.Result.ABSENT
                    : authenticator.authenticate(exchange, this);
            if (result instanceof Authenticator.Result.Pending) {
                waits = true;
                return Outcome.WAIT;
            }
            Outcome taken = take(result);
            if (taken != Outcome.CONTINUE) {
                return taken;
            }
        }
        return filter.conclude(exchange, need, results, standings);
    }

    @Override
    public void onResult(Authenticator.Result result) {
        if (!waits) {
            throw new IllegalStateException("a result arrived for a check that is not pending");
        }
        waits = false;
        resume(take(result));
    }

    private void resume(Outcome taken) {
        Outcome outcome = taken == Outcome.CONTINUE ? run() : taken;
        // WAIT sets the deadline anew, so that the server of forward-auth gets all of its timeout.
        if (outcome != Outcome.WAIT || (waits && authenticators[next] instanceof ForwardAuthenticator)) {
            exchange.resume(outcome);
        }
    }

    /** Records a result. A failed login is counted before any response is sent. */
    private Outcome take(Authenticator.Result examined) {
        DenialReason flaw = denialReason(examined);
        Authenticator.Result result = flaw == null ? examined : Authenticator.Result.InvalidCredential.because(flaw);
        if (result instanceof Authenticator.Result.InvalidCredential
                || result instanceof Authenticator.Result.Unavailable) {
            wrong = true;
            filter.strip(next, exchange);
        }
        results[next] = result;
        standings[next] = standing(result);
        next++;
        if (result instanceof Authenticator.Result.InvalidCredential mistaken && mistaken.guess() != null && !dry) {
            return charged(filter.guesses().charge(exchange, mistaken.guess(), pause -> resume(charged(pause))));
        }
        return result instanceof Authenticator.Result.Responded ? Outcome.RESPONDED : Outcome.CONTINUE;
    }

    /** The reason to reject an otherwise valid credential, or null. */
    private @Nullable DenialReason denialReason(Authenticator.Result examined) {
        if (!(examined instanceof Authenticator.Result.ValidCredential known)) {
            return null;
        }
        DenialReason lockOut = filter.lockOut(known.identity());
        if (lockOut != null) {
            return lockOut;
        }
        return filter.isAmbiguous(next, exchange.head()) ? DenialReason.REPEATED_CREDENTIAL : null;
    }

    private Outcome charged(long pauseNanos) {
        if (pauseNanos == FailedLoginLimiter.WAIT) {
            return Outcome.WAIT;
        }
        if (pauseNanos == 0) {
            return Outcome.CONTINUE;
        }
        FailedLoginLimiter.reject(exchange, pauseNanos);
        return Outcome.RESPONDED;
    }

    /** A request with an invalid credential is never admitted as anonymous. */
    private State standing(Authenticator.Result result) {
        boolean good = result instanceof Authenticator.Result.ValidCredential
                || result instanceof Authenticator.Result.AnonymousAccess;
        return good && !(wrong && authenticators[next] instanceof AnonymousAuthenticator) ? State.MET : State.UNMET;
    }

    /** Like {@link #run}, but counts no failure. */
    Outcome dryRun() {
        dry = true;
        return run();
    }

    /** The others would use up a nonce, refresh a session, send the request on, or let passwords be guessed. */
    static boolean isHarmless(Authenticator authenticator) {
        return authenticator instanceof ApiKeyAuthenticator
                || authenticator instanceof TokenAuthenticator
                || authenticator instanceof AnonymousAuthenticator;
    }
}
