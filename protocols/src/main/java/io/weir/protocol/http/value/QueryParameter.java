package io.weir.protocol.http.value;

import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * A query or form parameter (WHATWG URL, urlencoded), still encoded.
 *
 * @param raw the whole {@code name=value}
 * @param value empty if there is no equals sign
 */
public record QueryParameter(String raw, String name, String value) {
    /** Iterates lazily in order, including empty parameters. */
    public static Iterable<QueryParameter> in(String query) {
        return () -> new Iterator<>() {
            private int start;

            @Override
            public boolean hasNext() {
                return start <= query.length();
            }

            @Override
            public QueryParameter next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                int and = query.indexOf('&', start);
                int end = and < 0 ? query.length() : and;
                QueryParameter next = of(query.substring(start, end));
                start = end + 1;
                return next;
            }
        };
    }

    private static QueryParameter of(String raw) {
        int equals = raw.indexOf('=');
        return equals < 0
                ? new QueryParameter(raw, raw, "")
                : new QueryParameter(raw, raw.substring(0, equals), raw.substring(equals + 1));
    }

    public boolean isEmpty() {
        return raw.isEmpty();
    }
}
