package io.weir.node.filter.auth;

import io.weir.config.model.Credential;
import io.weir.node.filter.auth.Authenticator.AuthenticatorContext;
import io.weir.node.filter.auth.Authenticator.CredentialStripper;
import io.weir.node.filter.auth.FailedLoginLimiter.FailedLogin;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Authenticates by an API key at one location of the request. */
final class ApiKeyAuthenticator implements Authenticator {
    private final Credential.ApiKey place;
    private final ConsumerIndex consumers;
    private final CredentialStripper stripping;
    private final FailedLoginLimiter guesses;
    private final HeaderName field;
    /** Also matches the spellings that CGI treats as the same header. */
    private final HeaderName spellings;

    private final byte[] name;
    private final byte[] scheme;

    ApiKeyAuthenticator(Credential.ApiKey place, AuthenticatorContext parts) {
        this.place = place;
        consumers = parts.consumers();
        stripping = parts.stripping();
        guesses = parts.guesses();
        field = HeaderName.of(place.name());
        spellings = HeaderName.loose(place.name());
        name = place.name().getBytes(StandardCharsets.UTF_8);
        scheme = place.scheme().orElse("").toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        long range = take(exchange);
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
                ? consumers.byEncodedKey(buffer, start, end)
                : consumers.byKey(buffer, start, end);
        return result == ConsumerIndex.UNKNOWN ? new Result.InvalidCredential(new FailedLogin("", start, end)) : result;
    }

    @Override
    public void strip(FilterContext exchange) {
        take(exchange);
    }

    @Override
    public void withhold(FilterContext exchange) {
        long range = find(exchange.head());
        if (range >= 0
                && consumers.containsKey(
                        exchange.head().buffer(),
                        (int) (range >>> 32),
                        (int) range,
                        place.place() == Credential.Place.QUERY)) {
            take(exchange);
        }
    }

    @Override
    public String challenge(boolean wrong) {
        return place.scheme().orElse("ApiKey") + " realm=\"weir\"";
    }

    /** Strips the key and returns its range in the head's buffer; negative if absent. */
    private long take(FilterContext exchange) {
        long range = find(exchange.head());
        if (range >= 0) {
            switch (place.place()) {
                case HEADER -> stripping.header(exchange, field);
                case QUERY -> stripping.parameter(exchange, place.name());
                case COOKIE -> stripping.cookie(exchange, place.name());
            }
        }
        if (place.place() == Credential.Place.HEADER
                && scheme.length == 0
                && AuthSchemes.hasCgiAlias(exchange.head(), field, spellings)) {
            // Never verified, so dropped even if the policy forwards credentials.
            exchange.request().removeClientHeader(spellings);
        }
        return range;
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return switch (place.place()) {
            case HEADER -> AuthSchemes.isRepeated(head, field) || AuthSchemes.hasCgiAlias(head, field, spellings);
            case QUERY -> QueryBytes.isRepeated(head.buffer(), head.queryStart(), head.queryEnd(), name);
            case COOKIE -> Cookies.isRepeated(head, place.name());
        };
    }

    private long find(RequestHead head) {
        return switch (place.place()) {
            case HEADER -> AuthSchemes.find(head, field, scheme);
            case QUERY -> QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), name);
            case COOKIE -> Cookies.range(head, place.name());
        };
    }
}
