package io.weir.node.auth.decide;

import io.weir.config.model.Credential;
import io.weir.config.model.Glob;
import io.weir.node.auth.decide.TokenRules.TokenVerdict.Flaw;
import io.weir.node.auth.decide.TokenRules.TokenVerdict.Invalid;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.support.Claims;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates token claims (RFC 7519 §4.1, RFC 8725 §3). Pure; the signature is verified elsewhere.
 *
 * @param issuers patterns of which one must match {@code iss}; empty to skip
 * @param audiences one must be in {@code aud}, or is {@link Credential#ANY_AUDIENCE}; if it is empty, there must be no {@code aud}
 * @param required claims that must have or contain a value
 * @param leewaySeconds allowed clock skew
 * @param maxAgeSeconds since {@code iat}, which is then required; 0 to skip
 * @param type the required {@code typ} (RFC 9068 §2.1: {@code at+jwt}); empty to skip
 * @param trustsEmail whether an address without {@code email_verified} can meet {@code required}
 * @param acceptsBound whether a token with {@code cnf} (RFC 7800) passes, although no proof is checked
 */
public record TokenRules(
        List<String> issuers,
        Set<String> audiences,
        Map<String, String> required,
        long leewaySeconds,
        long maxAgeSeconds,
        String type,
        boolean trustsEmail,
        boolean acceptsBound) {
    private static final String PREFIX = "application/";

    public TokenRules {
        issuers = List.copyOf(issuers);
        audiences = Set.copyOf(audiences);
        required = Map.copyOf(required);
    }

    /** For the tokens that an issuer gives to Weir as its client: ID tokens and logout tokens. */
    public static TokenRules ofClient(String issuer, String clientId, long leewaySeconds, long maxAgeSeconds) {
        return new TokenRules(
                List.of(issuer), Set.of(clientId), Map.of(), leewaySeconds, maxAgeSeconds, "", false, true);
    }

    /** @param typ the token's type header; empty if absent */
    public TokenVerdict validate(String typ, Map<String, Object> claims) {
        Flaw flaw = flaw(typ, claims);
        return flaw == null ? times(claims) : new Invalid(flaw);
    }

    /** Whether the claims name this issuer, and one of the audiences. */
    public boolean matchesIssuerAndAudience(Map<String, Object> claims) {
        return isIssuer(issuers, claims.get("iss")) && isForUs(claims.get("aud"));
    }

    /** Whether there are no patterns, or one matches. A star matches no slash, so that one in a host cannot reach into the path. */
    public static boolean isIssuer(List<String> patterns, @Nullable Object issuer) {
        return patterns.isEmpty()
                || issuer instanceof String name
                        && patterns.stream()
                                .anyMatch(pattern -> slashes(pattern) == slashes(name) && Glob.matches(pattern, name));
    }

    private static long slashes(String text) {
        return text.chars().filter(c -> c == '/').count();
    }

    private @Nullable Flaw flaw(String typ, Map<String, Object> claims) {
        if (!type.isEmpty() && !shortType(type).equals(shortType(typ))) {
            return Flaw.TYPE;
        }
        if (!isIssuer(issuers, claims.get("iss"))) {
            return Flaw.ISSUER;
        }
        if (!isForUs(claims.get("aud"))) {
            return Flaw.AUDIENCE;
        }
        if (!acceptsBound && claims.get("cnf") != null) {
            return Flaw.BOUND;
        }
        for (Map.Entry<String, String> claim : required.entrySet()) {
            if (!Claims.has(Claims.verified(claims, trustsEmail), claim.getKey(), claim.getValue())) {
                return Flaw.CLAIM;
            }
        }
        return null;
    }

    /** RFC 7515 §4.1.9: the prefix is optional and case is ignored. */
    private static String shortType(String typ) {
        String lower = typ.toLowerCase(Locale.ROOT);
        return lower.startsWith(PREFIX) ? lower.substring(PREFIX.length()) : lower;
    }

    private boolean isForUs(@Nullable Object audience) {
        if (audiences.contains(Credential.ANY_AUDIENCE)) {
            return true;
        }
        if (audiences.isEmpty()) {
            return audience == null || (audience instanceof List<?> none && none.isEmpty());
        }
        if (audience instanceof List<?> several) {
            return several.stream().anyMatch(one -> one instanceof String name && audiences.contains(name));
        }
        return audience instanceof String one && audiences.contains(one);
    }

    private TokenVerdict times(Map<String, Object> claims) {
        long from = Long.MIN_VALUE;
        for (String name : new String[] {"nbf", "iat"}) {
            if (claims.containsKey(name)) {
                Long seconds = Claims.seconds(claims.get(name));
                if (seconds == null) {
                    return new Invalid(Flaw.TIME);
                }
                from = Math.max(from, seconds - leewaySeconds);
            }
        }
        Long end = claims.containsKey("exp") ? Claims.seconds(claims.get("exp")) : Long.valueOf(Long.MAX_VALUE);
        if (end == null) {
            return new Invalid(Flaw.TIME);
        }
        Long issued = Claims.seconds(claims.get("iat"));
        if (maxAgeSeconds > 0) {
            if (issued == null) {
                return new Invalid(Flaw.ENDLESS);
            }
            end = Math.min(end, issued + maxAgeSeconds);
        }
        return end == Long.MAX_VALUE ? new Invalid(Flaw.ENDLESS) : new TokenVerdict.Valid(from, end + leewaySeconds);
    }

    /** The result of validating a token's claims. */
    public sealed interface TokenVerdict {
        /**
         * Valid from {@code fromSeconds} until before {@code untilSeconds} (Unix time, leeway included). Only the time
         * needs rechecking.
         */
        record Valid(long fromSeconds, long untilSeconds) implements TokenVerdict {
            public boolean holdsAt(long nowSeconds) {
                return nowSeconds >= fromSeconds && nowSeconds < untilSeconds;
            }
        }

        /** Permanently invalid. */
        record Invalid(Flaw flaw) implements TokenVerdict {
            public DenialReason reason() {
                return reasonOf(flaw);
            }
        }

        enum Flaw {
            TYPE,
            ISSUER,
            AUDIENCE,
            BOUND,
            CLAIM,
            /** The token lacks an expiry or, where required, an issue time. */
            ENDLESS,
            /** A time claim is not a number. */
            TIME
        }

        private static DenialReason reasonOf(Flaw flaw) {
            return switch (flaw) {
                case TYPE -> DenialReason.TOKEN_TYPE;
                case ISSUER -> DenialReason.TOKEN_ISSUER;
                case AUDIENCE -> DenialReason.TOKEN_AUDIENCE;
                case BOUND -> DenialReason.TOKEN_BOUND;
                case CLAIM -> DenialReason.TOKEN_CLAIM;
                case ENDLESS, TIME -> DenialReason.TOKEN_TIMES;
            };
        }
    }
}
