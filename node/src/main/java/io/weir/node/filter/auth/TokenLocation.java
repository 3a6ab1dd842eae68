package io.weir.node.filter.auth;

import io.weir.config.model.Credential.Place;
import io.weir.config.model.Credential.TokenPlace;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The location of a token in a request, by default {@code Authorization: Bearer} (RFC 6750 §2.1). Immutable. */
final class TokenLocation {
    static final long NONE = -1;

    private static final FieldName AUTHORIZATION = FieldName.of("authorization");
    private static final byte[] BEARER = Octets.ascii("bearer");
    private static final byte[] NO_SCHEME = new byte[0];

    private final Place place;
    private final String name;
    private final FieldName field;
    /** Also matches the spellings that CGI treats as the same header. */
    private final FieldName spellings;

    private final byte[] parameter;
    private final byte[] scheme;
    private final Stripping stripping;

    TokenLocation(Optional<TokenPlace> from, Stripping stripping) {
        place = from.map(TokenPlace::place).orElse(Place.HEADER);
        name = from.map(TokenPlace::name).orElse("");
        field = from.isEmpty() ? AUTHORIZATION : FieldName.of(name);
        spellings = FieldName.loose(field.toString());
        scheme = field.equals(AUTHORIZATION) ? BEARER : NO_SCHEME;
        parameter = name.getBytes(StandardCharsets.UTF_8);
        this.stripping = stripping;
    }

    /** Strips the token and returns its range in the head's buffer, or {@link #NONE}. */
    long take(FilterContext exchange) {
        long range = find(exchange.head());
        if (range != NONE) {
            switch (place) {
                case HEADER -> stripping.field(exchange, field);
                case QUERY -> stripping.parameter(exchange, name);
                case COOKIE -> stripping.cookie(exchange, name);
            }
        }
        if (place == Place.HEADER && scheme.length == 0 && Schemes.hasTwin(exchange.head(), field, spellings)) {
            // Never verified, so dropped even if the policy forwards credentials.
            exchange.request().removeClientHeader(spellings);
        }
        return range;
    }

    boolean isRepeated(RequestHead head) {
        return switch (place) {
            case HEADER -> Schemes.isRepeated(head, field) || Schemes.hasTwin(head, field, spellings);
            case QUERY -> QueryBytes.isRepeated(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
            case COOKIE -> Cookies.isRepeated(head, name);
        };
    }

    /** Like {@link #take}, without stripping. */
    long find(RequestHead head) {
        return switch (place) {
            case HEADER -> Schemes.find(head, field, scheme);
            case QUERY -> QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
            case COOKIE -> Cookies.range(head, name);
        };
    }
}
