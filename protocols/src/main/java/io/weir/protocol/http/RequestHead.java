package io.weir.protocol.http;

import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a request head as ranges of one byte array. Path and host are already normalised, so routing and
 * forwarding use the same values. Valid on the connection's event loop until the exchange ends; {@link #buffer()} must
 * not be retained beyond that.
 */
public interface RequestHead {
    Method method();

    /** The method's token as sent, also for {@link Method#OTHER}. Allocates for unknown methods. */
    String methodText();

    /** The array that every range below points into. */
    byte[] buffer();

    /** Start of the host: lower case, without port or trailing dot, IPv6 in brackets. */
    int hostStart();

    int hostEnd();

    /** End of host and port as sent; they begin at {@link #hostStart}. */
    int authorityEnd();

    /** Start of the normalised absolute path (begins with {@code /}); the query is not part of it. */
    int pathStart();

    int pathEnd();

    /** Start of the raw query, without the question mark; an empty range when there is none. */
    int queryStart();

    int queryEnd();

    /** Whether the target has a question mark, even with an empty query. */
    default boolean hasQuery() {
        return queryEnd() > queryStart() || queryStart() > pathEnd() && buffer()[queryStart() - 1] == '?';
    }

    /** Whether the target ends with its question mark. That is another URL than the path alone (RFC 3986 §6.2.3). */
    default boolean hasEmptyQuery() {
        return queryStart() == queryEnd() && hasQuery();
    }

    /** The path before normalisation, which signatures cover. Allocates. */
    default String sentPath() {
        return text(pathStart(), pathEnd());
    }

    /** If true, {@link #sentPath()} is the normalised path. If false, it still can be. */
    default boolean isPathPlain() {
        return true;
    }

    /** Whether the path has a segment such as {@code ..;x} or {@code ..%2F}, which only some servers resolve. */
    default boolean hidesParent() {
        return false;
    }

    /** Whether the client sent two slashes in a row, which the normalised path has as one. */
    default boolean hasDoubledSlashes() {
        return false;
    }

    /** The normalised path with the doubled slashes that the client sent, as backends get it. Allocates. */
    default String forwardedPath() {
        return forwardedPath(pathStart(), pathEnd());
    }

    /** The part of {@link #forwardedPath()} for a range of the normalised path. It never begins with two slashes. */
    default String forwardedPath(int start, int end) {
        return hasDoubledSlashes() ? PathNormalizer.withDoubledSlashes(this, start, end) : text(start, end);
    }

    int headerCount();

    int nameStart(int field);

    int nameEnd(int field);

    /** Start of the header's value, without surrounding whitespace. */
    int valueStart(int field);

    int valueEnd(int field);

    /** Whether a policy has set this header. Only {@code FilterContext.current()} has such headers, before all others. */
    default boolean isSetByPolicy(int field) {
        return false;
    }

    /** The address of the client, after trusted forwarding was resolved: 4 or 16 bytes; not to be modified. */
    byte[] clientAddress();

    /** The country and network of {@link #clientAddress}. The first call looks them up. */
    default ClientLocation clientLocation() {
        return ClientLocation.NOWHERE;
    }

    /** Whether the client's address is in the file or URL that a route names by this entry. */
    default boolean isClientIn(String list) {
        return false;
    }

    /** Name of the listener that the connection came in on. */
    String listener();

    /** The listener's site that the host belongs to; empty if there is none. */
    default String site() {
        return "";
    }

    /** Whether the client used TLS, to this gateway or to a trusted proxy in front of it. */
    default boolean isSecure() {
        return false;
    }

    /** Whether a backend has redirected the request to an internal route. */
    default boolean isInternal() {
        return false;
    }

    /** Index of the first header called {@code name} at or after {@code from}, or -1. */
    default int indexOf(HeaderName name, int from) {
        byte[] buffer = buffer();
        for (int i = from, n = headerCount(); i < n; i++) {
            if (name.matches(buffer, nameStart(i), nameEnd(i))) {
                return i;
            }
        }
        return -1;
    }

    /** The first value of {@code name} (ISO-8859-1), or null. Allocates; avoid on the hot path. */
    default @Nullable String header(HeaderName name) {
        int i = indexOf(name, 0);
        return i < 0 ? null : text(valueStart(i), valueEnd(i));
    }

    /** All values of {@code name} (ISO-8859-1), or null. Allocates; avoid on the hot path. */
    default @Nullable String joined(HeaderName name, String between) {
        int first = indexOf(name, 0);
        int next = first < 0 ? -1 : indexOf(name, first + 1);
        if (next < 0) {
            return first < 0 ? null : text(valueStart(first), valueEnd(first));
        }
        StringBuilder all = new StringBuilder(text(valueStart(first), valueEnd(first)));
        for (; next >= 0; next = indexOf(name, next + 1)) {
            all.append(between).append(text(valueStart(next), valueEnd(next)));
        }
        return all.toString();
    }

    /** A range of the buffer as text (ISO-8859-1). Allocates. */
    default String text(int start, int end) {
        return new String(buffer(), start, end - start, java.nio.charset.StandardCharsets.ISO_8859_1);
    }
}
