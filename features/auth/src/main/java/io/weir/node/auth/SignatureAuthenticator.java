package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Replay;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.auth.signature.decide.ContentDigest;
import io.weir.node.auth.signature.decide.SignatureInput;
import io.weir.node.auth.signature.decide.SignatureInput.SignatureBase;
import io.weir.node.auth.signature.decide.SignatureInput.SignatureRequirements;
import io.weir.node.auth.signature.decide.SignedRequest;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Verifies HTTP message signatures (RFC 9421). Coverage and age are checked before the key lookup, so they reveal
 * nothing about keys. Shared secrets are verified on the loop, public keys on a worker.
 */
final class SignatureAuthenticator implements Authenticator {
    private static final HeaderName INPUT = HeaderName.of("signature-input");
    private static final HeaderName INPUT_SPELLINGS = HeaderName.loose("signature-input");
    private static final HeaderName SIGNATURE = HeaderName.of("signature");

    private final Credential.Signature policy;
    private final SignatureRequirements terms;
    private final SignatureKeys keys;
    private final AuthenticatorContext parts;
    private final String acceptSignature;

    SignatureAuthenticator(Credential.Signature policy, AuthenticatorContext parts) {
        this.policy = policy;
        this.parts = parts;
        terms = new SignatureRequirements(
                policy.components(),
                policy.maxAge().toSeconds(),
                policy.leeway().toSeconds(),
                policy.needsNonce());
        keys = new SignatureKeys(parts, EnumSet.copyOf(policy.algorithms()), "signature");
        acceptSignature = acceptSignature(policy);
    }

    /** RFC 9421 §5.1. */
    private static String acceptSignature(Credential.Signature policy) {
        String components = policy.components().stream()
                .map(component -> '"' + component + '"')
                .collect(Collectors.joining(" ", "=(", ")"));
        String algorithm = policy.algorithms().size() == 1
                ? ";alg=\"" + policy.algorithms().getFirst().word() + '"'
                : "";
        String tag = policy.tag().map(text -> ";tag=\"" + text + '"').orElse("");
        return policy.label().orElse("sig") + components + ";created;keyid" + algorithm + tag;
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        if (!take(exchange)) {
            return Result.ABSENT;
        }
        SignedRequest request = new SignedRequest(
                exchange.head(), exchange.isSecure(), exchange.body().length() > 0);
        String inputs = request.field("signature-input");
        String signatures = request.field("signature");
        if (inputs == null || signatures == null) {
            return Result.WRONG;
        }
        SignatureInput.ParseOutcome reading = SignatureInput.read(
                inputs, signatures, policy.label().orElse(""), policy.tag().orElse(""));
        if (!(reading instanceof SignatureInput.ParseOutcome.Some some)) {
            return reading instanceof SignatureInput.ParseOutcome.None ? Result.ABSENT : Result.WRONG;
        }
        return authenticate(exchange, later, request, choose(some.found()));
    }

    private Result authenticate(
            FilterContext exchange, AuthCallback later, SignedRequest request, SignatureInput input) {
        byte[] base = terms.accept(input, request, exchange.clock().millis() / 1000)
                ? SignatureBase.of(input, request)
                : null;
        if (base == null) {
            return Result.WRONG;
        }
        if (parts.guesses().rejectIfBlocked(exchange, "")) {
            return Result.RESPONDED;
        }
        SignedRequestCheck.Claim claim = claim(exchange.head(), input, base, request);
        boolean mustBeEmpty = exchange.body().length() < 0
                && !terms.accept(input, request.withBody(), exchange.clock().millis() / 1000);
        return new SignedRequestCheck(exchange, later, parts, mustBeEmpty ? claim.withoutBody() : claim).begin();
    }

    /** The first signature with a known key; others may be meant for other recipients. */
    private SignatureInput choose(List<SignatureInput> found) {
        for (SignatureInput one : found) {
            if (keys.contains(one.keyId())) {
                return one;
            }
        }
        return found.getFirst();
    }

    private SignedRequestCheck.Claim claim(RequestHead head, SignatureInput input, byte[] base, SignedRequest request) {
        int field = head.indexOf(SIGNATURE, 0);
        String digest = request.field("content-digest");
        Predicate<byte[]> body = input.mentions("content-digest") ? all -> ContentDigest.matches(digest, all) : null;
        return new SignedRequestCheck.Claim(
                keys.candidates(input.keyId(), input.algorithm()),
                base,
                List::of,
                input.signature(),
                body,
                policy.mostBodyBytes(),
                mark(input, base),
                new FailedLogin("", head.valueStart(field), head.valueEnd(field)));
    }

    /** Uses the key's nonce, or else the signature base, because some signatures are malleable. */
    private ReplayDetector.@Nullable Mark mark(SignatureInput input, byte[] base) {
        boolean once = policy.replay() == Replay.REFUSE
                || policy.replay() == Replay.NONCE && !input.nonce().isEmpty();
        if (!once) {
            return null;
        }
        long until = input.created() + policy.maxAge().toSeconds() + terms.leewaySeconds() + 1;
        return input.nonce().isEmpty()
                ? ReplayMarks.of(input.keyId(), base, input.created(), terms.leewaySeconds(), until)
                : ReplayMarks.of(input.keyId(), input.nonce(), input.created(), terms.leewaySeconds(), until);
    }

    @Override
    public void strip(FilterContext exchange) {
        take(exchange);
    }

    @Override
    public void withhold(FilterContext exchange) {
        if (exchange.head().indexOf(INPUT, 0) < 0 || exchange.head().indexOf(SIGNATURE, 0) < 0) {
            return;
        }
        SignedRequest request = new SignedRequest(
                exchange.head(), exchange.isSecure(), exchange.body().length() > 0);
        SignatureInput.ParseOutcome reading = SignatureInput.read(
                String.valueOf(request.field("signature-input")), String.valueOf(request.field("signature")), "", "");
        if (reading instanceof SignatureInput.ParseOutcome.Some some
                && some.found().stream().anyMatch(one -> keys.contains(one.keyId()))) {
            take(exchange);
        }
    }

    /** Strips the signature headers and returns whether there were any. */
    private boolean take(FilterContext exchange) {
        boolean there =
                exchange.head().indexOf(INPUT, 0) >= 0 || exchange.head().indexOf(SIGNATURE, 0) >= 0;
        if (there) {
            parts.stripping().header(exchange, INPUT);
            parts.stripping().header(exchange, SIGNATURE);
        }
        return there;
    }

    /** Signature headers may repeat, but not in spellings that only CGI treats as equal. */
    @Override
    public boolean isRepeated(RequestHead head) {
        return AuthSchemes.hasCgiAlias(head, INPUT, INPUT_SPELLINGS);
    }

    @Override
    public String challenge(boolean wrong) {
        return "Signature realm=\"weir\"";
    }

    @Override
    public String acceptSignature() {
        return acceptSignature;
    }
}
