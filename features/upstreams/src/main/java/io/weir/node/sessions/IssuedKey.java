package io.weir.node.sessions;

import io.weir.config.model.RequestKey;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.value.HttpDate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds a key in responses. Immutable. */
final class IssuedKey {
    /** The response deletes the cookie, and sets no other of its name. */
    static final String DELETED = "";

    /** In place of the backend's clock if a response has no date: the start of 2020. */
    private static final long LONG_AGO_SECONDS = 1_577_836_800;

    private static final HeaderName DATE = HeaderName.of("date");
    private static final Pattern MAX_AGE = Pattern.compile("(?i);\\s*max-age\\s*=\\s*(-?\\d+)\\s*(;|$)");
    private static final Pattern EXPIRES = Pattern.compile("(?i);\\s*expires\\s*=([^;]*)");

    private final HeaderName header;

    /** Null if the whole header is the key. */
    private final @Nullable String cookie;

    private IssuedKey(String header, @Nullable String cookie) {
        this.header = HeaderName.of(header);
        this.cookie = cookie;
    }

    /** Null for kinds of keys that responses cannot issue. */
    static @Nullable IssuedKey of(RequestKey key) {
        return switch (key.kind()) {
            case HEADER -> new IssuedKey(key.name(), null);
            case COOKIE -> new IssuedKey("Set-Cookie", key.name());
            case CONSUMER,
                    ADDRESS,
                    COUNTRY,
                    ASN,
                    QUERY,
                    PATH,
                    CLAIM,
                    GROUP,
                    METADATA,
                    ROUTE,
                    ALL,
                    MCP_METHOD,
                    MCP_TOOL -> null;
        };
    }

    boolean isCookie() {
        return cookie != null;
    }

    /** The last key counts, as in a browser. Null if there is none. */
    @Nullable
    String in(ParsedResponse head) {
        byte[] buffer = head.buffer();
        HeaderTable headers = head.headers();
        String found = null;
        for (int i = headers.count() - 1; i >= 0; i--) {
            if (!header.matches(buffer, headers.nameStart(i), headers.nameEnd(i))) {
                continue;
            }
            int start = headers.valueStart(i);
            int end = headers.valueEnd(i);
            if (cookie != null) {
                // RFC 6265 §5.2
                int attributes = Octets.indexOf(buffer, ';', start, end);
                int equals = Octets.indexOf(buffer, '=', start, attributes);
                if (equals == attributes
                        || !Octets.latin1(buffer, start, equals).strip().equals(cookie)) {
                    continue;
                }
                if (hasExpired(Octets.latin1(buffer, attributes, end), head)) {
                    found = DELETED;
                    continue;
                }
                start = Octets.skipSpaces(buffer, equals + 1, attributes);
                end = Octets.trimEnd(buffer, start, attributes);
            }
            if (start < end) {
                return StickyFilter.text(buffer, start, end);
            }
        }
        return found;
    }

    /** {@code Max-Age} goes before {@code Expires} (RFC 6265 §5.3). */
    private static boolean hasExpired(String attributes, ParsedResponse head) {
        Matcher maxAge = MAX_AGE.matcher(attributes);
        if (maxAge.find()) {
            return maxAge.group(1).matches("0+|-\\d+");
        }
        Matcher expires = EXPIRES.matcher(attributes);
        if (!expires.find()) {
            return false;
        }
        long sent = Math.max(LONG_AGO_SECONDS, date(head));
        long end = HttpDate.parse(asHttpDate(expires.group(1)), sent);
        return end != HttpDate.NONE && end <= sent;
    }

    /** Cookies also have dashes, and years of two digits (RFC 6265 §5.1.1). */
    private static String asHttpDate(String date) {
        return date.strip()
                .replaceFirst("^(\\w{3})\\w*, (\\d\\d)[- ](\\w{3})[- ]", "$1, $2 $3 ")
                .replaceFirst("(?<=[a-z]) ([7-9]\\d) ", " 19$1 ")
                .replaceFirst("(?<=[a-z]) (\\d\\d) ", " 20$1 ");
    }

    private static long date(ParsedResponse head) {
        HeaderTable headers = head.headers();
        for (int i = 0; i < headers.count(); i++) {
            if (DATE.matches(head.buffer(), headers.nameStart(i), headers.nameEnd(i))) {
                return HttpDate.parse(
                        Octets.latin1(head.buffer(), headers.valueStart(i), headers.valueEnd(i)), LONG_AGO_SECONDS);
            }
        }
        return HttpDate.NONE;
    }
}
