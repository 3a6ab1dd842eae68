package io.weir.node.auth;

import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Verifies one kind of credential and strips it from the forwarded request ({@link CredentialStripper}), whatever the result.
 * Thread-safe; runs on the exchange's loop and never blocks.
 */
interface Authenticator {
    sealed interface Result {
        /** The request has no credential of this kind. */
        record Absent() implements Result {}

        record ValidCredential(Identity identity) implements Result {}

        /** Admitted without an identity. */
        record AnonymousAccess() implements Result {}

        /**
         * The credential is invalid. Clients never see the reason.
         *
         * @param guess set if it counts as a failed login
         */
        record InvalidCredential(@Nullable FailedLogin guess, DenialReason reason) implements Result {
            InvalidCredential(@Nullable FailedLogin guess) {
                this(guess, DenialReason.WRONG_CREDENTIAL);
            }

            static InvalidCredential because(DenialReason reason) {
                return new InvalidCredential(null, reason);
            }
        }

        /** Valid at its issuer, but the subject is not admitted here, so a new one would not help. */
        record UnknownSubject() implements Result {}

        /** The credential cannot be checked now. It is neither accepted nor reported as invalid. */
        record Unavailable() implements Result {}

        /** A response was sent ({@link FilterContext#deny} or {@code ClientResponse.send}); no further credential is checked. */
        record Responded() implements Result {}

        /** {@link AuthCallback#onResult} will be called, once, on the exchange's loop, after {@link #authenticate} has returned. */
        record Pending() implements Result {}

        Absent ABSENT = new Absent();
        AnonymousAccess NOBODY = new AnonymousAccess();
        InvalidCredential WRONG = new InvalidCredential(null);
        UnknownSubject STRANGER = new UnknownSubject();
        Unavailable UNAVAILABLE = new Unavailable();
        Responded RESPONDED = new Responded();
        Pending PENDING = new Pending();
    }

    /** Receives an asynchronous result. */
    interface AuthCallback {
        /** @param result not {@link Result.Pending} */
        void onResult(Result result);
    }

    Result authenticate(FilterContext exchange, AuthCallback later);

    /** Strips the credential after another has decided the request. Override this if verification is costly. */
    default void strip(FilterContext exchange) {
        authenticate(exchange, _ -> {});
    }

    /**
     * Strips the credential on a route that does not use it. One that is clearly not for this gateway may be the
     * backend's own and is kept.
     */
    default void withhold(FilterContext exchange) {
        strip(exchange);
    }

    /** The login flow that issues this credential, or null. */
    default @Nullable LoginEndpoints login() {
        return null;
    }

    /** Whether the credential occurs more than once, so that a backend could read an unverified one. */
    default boolean isRepeated(RequestHead head) {
        return false;
    }

    /**
     * The challenge of a 401 (RFC 9110 §11.6.1), e.g. {@code Bearer realm="weir"}; empty for none. {@code wrong}: a
     * credential of this kind was sent.
     */
    String challenge(boolean wrong);

    /** The {@code Accept-Signature} value of a 401 (RFC 9421 §5.1); empty for none. */
    default String acceptSignature() {
        return "";
    }

    /**
     * The dependencies of one policy's authenticators.
     *
     * @param issuers the token endpoints of the configuration, by their issuers
     * @param severalServers whether the policy introspects tokens at more than one endpoint
     * @param policy its name
     */
    record AuthenticatorContext(
            ConsumerIndex consumers,
            AuthPorts ports,
            AuthenticationState state,
            CredentialStripper stripping,
            FailedLoginLimiter guesses,
            Map<String, OwnIssuer> issuers,
            boolean severalServers,
            String policy) {
        AuthenticatorContext(
                ConsumerIndex consumers,
                AuthPorts ports,
                AuthenticationState state,
                CredentialStripper stripping,
                FailedLoginLimiter guesses) {
            this(consumers, ports, state, stripping, guesses, Map.of(), false, "");
        }
    }

    /**
     * Strips credentials according to the policy. Authenticators use this instead of the exchange's own methods.
     *
     * @param keeps whether the policy forwards verified credentials
     */
    record CredentialStripper(boolean keeps) {
        void header(FilterContext exchange, HeaderName name) {
            if (!keeps) {
                exchange.request().removeClientHeader(name);
            }
        }

        void parameter(FilterContext exchange, String name) {
            if (!keeps) {
                exchange.request().removeQueryParameter(name);
            }
        }

        void cookie(FilterContext exchange, String name) {
            if (!keeps) {
                exchange.request().removeCookie(name);
            }
        }
    }
}
