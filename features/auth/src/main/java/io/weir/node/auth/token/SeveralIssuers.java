package io.weir.node.auth.token;

import io.weir.policy.api.DenialReason;
import io.weir.policy.api.support.Claims;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Issuers that each have their own keys. A token is verified only by the one that it names. */
record SeveralIssuers(List<String> issuers, List<TokenValidator> validators) implements TokenValidator {
    @Override
    public @Nullable VerifiedToken cached(byte[] hash) {
        for (int i = 0; i < validators.size(); i++) {
            VerifiedToken token = validators.get(i).cached(hash);
            if (token != null) {
                return token;
            }
        }
        return null;
    }

    @Override
    public boolean isIntendedRecipient(byte[] token) {
        return validators.stream().anyMatch(validator -> validator.isIntendedRecipient(token));
    }

    @Override
    public @Nullable Outcome verify(byte[] hash, byte[] token, Executor loop, Consumer<Outcome> then) {
        JwtVerifier.Jws parsed = JwtVerifier.Jws.parse(token);
        Map<String, Object> claims = parsed == null ? null : StrictJson.object(parsed.payload());
        if (claims == null) {
            return new Outcome.Bad(DenialReason.TOKEN_MALFORMED);
        }
        int index = issuers.indexOf(Claims.text(claims, "iss"));
        return index < 0
                ? new Outcome.Bad(DenialReason.TOKEN_ISSUER)
                : validators.get(index).verify(hash, token, loop, then);
    }
}
