package io.weir.node.auth;

import io.weir.node.auth.Authenticator.AuthCallback;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.Authenticator.Result;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.auth.SignatureKeys.Candidates;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.FilterContext;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Verifies one signed request. The signature comes first, so that no body is read for an unknown caller. The replay
 * check comes last, so that a failed request does not consume its mark. Runs on the exchange's loop.
 */
final class SignedRequestCheck {
    /** Larger bodies are hashed on a worker. */
    private static final int QUICK_BODY_BYTES = 32 * 1024;

    /**
     * The inputs of a verification.
     *
     * @param base the signature base
     * @param otherBases tried if {@code base} does not match
     * @param body tests the body against the signed digest; null if none is signed
     * @param mark null without replay protection
     */
    record Claim(
            Candidates candidates,
            byte[] base,
            Supplier<List<byte[]>> otherBases,
            byte[] signature,
            @Nullable Predicate<byte[]> body,
            int maxBodyBytes,
            ReplayDetector.@Nullable Mark mark,
            FailedLogin guess) {

        /** For a signature that lacks the digest which a body requires. Only the end of a body of unknown length shows that it is empty. */
        Claim withoutBody() {
            return new Claim(
                    candidates, base, otherBases, signature, all -> all.length == 0, maxBodyBytes, mark, guess);
        }
    }

    private final FilterContext exchange;
    private final AuthCallback later;
    private final BoundedWork work;
    private final ReplayDetector replays;
    private final Claim claim;
    private final InstantSource clock;

    SignedRequestCheck(FilterContext exchange, AuthCallback later, AuthenticatorContext parts, Claim claim) {
        this.exchange = exchange;
        this.later = later;
        this.work = parts.state().signatures();
        this.replays = parts.ports().replays();
        this.claim = claim;
        this.clock = exchange.clock();
    }

    Result begin() {
        return claim.candidates().isQuick() ? afterSignature(verify()) : offload(this::verify, this::afterSignature);
    }

    private Result verify() {
        Result known = claim.candidates().verify(claim.base(), claim.signature(), clock.millis());
        List<byte[]> others = known == null ? claim.otherBases().get() : List.of();
        for (int i = 0; known == null && i < others.size(); i++) {
            known = claim.candidates().verify(others.get(i), claim.signature(), clock.millis());
        }
        return known == null ? new Result.InvalidCredential(claim.guess()) : known;
    }

    /** Runs on a worker and continues on the loop. */
    private Result offload(Supplier<Result> what, UnaryOperator<Result> then) {
        boolean taken = work.trySubmit(() -> {
            Result found = what.get();
            exchange.loop().execute(() -> resume(then.apply(found)));
        });
        return taken ? Result.PENDING : Result.UNAVAILABLE;
    }

    private void resume(Result result) {
        if (!(result instanceof Result.Pending)) {
            later.onResult(result);
        }
    }

    private Result afterSignature(Result signer) {
        if (!(signer instanceof Result.ValidCredential) || claim.body() == null) {
            return afterBody(signer);
        }
        return switch (exchange.body().collect(claim.maxBodyBytes(), () -> resume(withBody(signer)))) {
            case CONTINUE -> withBody(signer);
            case RESPONDED -> Result.RESPONDED;
            case WAIT -> Result.PENDING;
        };
    }

    private Result withBody(Result signer) {
        byte[] body = exchange.body().bytes();
        Predicate<byte[]> expected = claim.body();
        if (body == null || expected == null) {
            throw new IllegalStateException("the body was collected");
        }
        Supplier<Result> compare = () -> expected.test(body) ? signer : Result.WRONG;
        return body.length <= QUICK_BODY_BYTES ? afterBody(compare.get()) : offload(compare, this::afterBody);
    }

    private Result afterBody(Result signer) {
        ReplayDetector.Mark mark = claim.mark();
        if (!(signer instanceof Result.ValidCredential) || mark == null) {
            return signer;
        }
        replays.check(
                mark,
                exchange.loop(),
                seen -> later.onResult(
                        switch (seen) {
                            case FIRST -> signer;
                            case AGAIN -> Result.WRONG;
                            case UNKNOWN -> Result.UNAVAILABLE;
                        }));
        return Result.PENDING;
    }
}
