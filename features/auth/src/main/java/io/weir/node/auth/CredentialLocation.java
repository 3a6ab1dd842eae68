package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Place;
import io.weir.config.model.Credential.TokenPlace;
import io.weir.node.auth.Authenticator.CredentialStripper;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** The location of an API key or a token in a request. Immutable. */
final class CredentialLocation {
    static final long NONE = -1;

    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final byte[] BEARER = Octets.ascii("bearer");
    private static final byte[] NO_SCHEME = new byte[0];

    private final Place place;
    private final String name;
    private final HeaderName field;
    /** Also matches the spellings that CGI treats as the same header. */
    private final HeaderName spellings;

    private final byte[] parameter;
    private final byte[] scheme;
    private final CredentialStripper stripping;

    private CredentialLocation(
            Place place,
            String name,
            HeaderName field,
            HeaderName spellings,
            byte[] scheme,
            CredentialStripper stripping) {
        this.place = place;
        this.name = name;
        this.field = field;
        this.spellings = spellings;
        this.parameter = name.getBytes(StandardCharsets.UTF_8);
        this.scheme = scheme;
        this.stripping = stripping;
    }

    static CredentialLocation ofKey(Credential.ApiKey key, CredentialStripper stripping) {
        byte[] scheme = key.scheme().orElse("").toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
        return new CredentialLocation(
                key.place(), key.name(), HeaderName.of(key.name()), HeaderName.loose(key.name()), scheme, stripping);
    }

    /** By default {@code Authorization: Bearer} (RFC 6750 §2.1). */
    static CredentialLocation ofToken(Optional<TokenPlace> from, CredentialStripper stripping) {
        Place place = from.map(TokenPlace::place).orElse(Place.HEADER);
        String name = from.map(TokenPlace::name).orElse("");
        HeaderName field = from.isEmpty() ? AUTHORIZATION : HeaderName.of(name);
        byte[] scheme = field.equals(AUTHORIZATION) ? BEARER : NO_SCHEME;
        return new CredentialLocation(place, name, field, HeaderName.loose(field.toString()), scheme, stripping);
    }

    /** Strips the credential and returns its range in the head's buffer, or {@link #NONE}. */
    long take(FilterContext exchange) {
        long range = find(exchange.head());
        if (range != NONE) {
            switch (place) {
                case HEADER -> stripping.header(exchange, field);
                case QUERY -> stripping.parameter(exchange, name);
                case COOKIE -> stripping.cookie(exchange, name);
            }
        }
        if (place == Place.HEADER && scheme.length == 0 && AuthSchemes.hasCgiAlias(exchange.head(), field, spellings)) {
            // Never verified, so dropped even if the policy forwards credentials.
            exchange.request().removeClientHeader(spellings);
        }
        return range;
    }

    boolean isRepeated(RequestHead head) {
        return switch (place) {
            case HEADER -> AuthSchemes.isRepeated(head, field) || AuthSchemes.hasCgiAlias(head, field, spellings);
            case QUERY -> QueryBytes.isRepeated(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
            case COOKIE -> Cookies.isRepeated(head, name);
        };
    }

    /** Like {@link #take}, without stripping. */
    long find(RequestHead head) {
        return switch (place) {
            case HEADER -> AuthSchemes.find(head, field, scheme);
            case QUERY -> QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
            case COOKIE -> Cookies.range(head, name);
        };
    }
}
