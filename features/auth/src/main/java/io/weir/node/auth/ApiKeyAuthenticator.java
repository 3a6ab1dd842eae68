package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.RequestHead;
import org.jspecify.annotations.Nullable;

/** Authenticates by an API key at one location of the request. */
final class ApiKeyAuthenticator implements Authenticator {
    private final Credential.ApiKey place;
    private final ConsumerIndex consumers;
    private final @Nullable KeyList list;
    private final CredentialLocation location;
    private final FailedLoginLimiter guesses;

    ApiKeyAuthenticator(Credential.ApiKey place, AuthenticatorContext parts) {
        this.place = place;
        consumers = parts.consumers();
        list = place.keys()
                .map(source -> parts.state().keyList(parts.policy(), source, parts.ports()))
                .orElse(null);
        location = CredentialLocation.ofKey(place, parts.stripping());
        guesses = parts.guesses();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        long range = location.take(exchange);
        if (range < 0) {
            return Result.ABSENT;
        }
        if (guesses.rejectIfBlocked(exchange, "")) {
            return Result.RESPONDED;
        }
        byte[] buffer = exchange.head().buffer();
        int start = (int) (range >>> 32);
        int end = (int) range;
        Result result = place.place() == Credential.Place.QUERY
                ? consumers.byEncodedKey(list, buffer, start, end, exchange.log())
                : consumers.byKey(list, buffer, start, end, exchange.log());
        return result == ConsumerIndex.UNKNOWN ? new Result.InvalidCredential(new FailedLogin("", start, end)) : result;
    }

    @Override
    public void strip(FilterContext exchange) {
        location.take(exchange);
    }

    @Override
    public void withhold(FilterContext exchange) {
        long range = location.find(exchange.head());
        if (range >= 0
                && consumers.containsKey(
                        list,
                        exchange.head().buffer(),
                        (int) (range >>> 32),
                        (int) range,
                        place.place() == Credential.Place.QUERY)) {
            location.take(exchange);
        }
    }

    @Override
    public String challenge(boolean wrong) {
        return place.scheme().orElse("ApiKey") + " realm=\"weir\"";
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return location.isRepeated(head);
    }
}
