package io.weir.node.routing.decide;

import io.weir.config.model.Api;
import io.weir.node.state.decide.Preflight;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Selects an API version by header, query parameter or media type. Path versions are ordinary routes. Immutable. */
public final class VersionSelector {
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");

    private final Api.By by;
    private final HeaderName field;
    private final byte[] parameter;
    private final byte[][] names;
    private final int firstRoute;
    private final int byDefault;
    private final int unknown;

    /**
     * @param names the versions, whose routes are {@code firstRoute}, {@code firstRoute + 1}, ...
     * @param byDefault the route when the request names none, or {@link RouteTable#NONE}
     * @param unknown the route when the request names one that is not there
     */
    public VersionSelector(Api.Versioning versioning, List<String> names, int firstRoute, int byDefault, int unknown) {
        this.by = versioning.by();
        this.field = by == Api.By.MEDIA_TYPE ? ACCEPT : HeaderName.of(versioning.name());
        this.parameter = versioning.name().getBytes(StandardCharsets.UTF_8);
        this.names = names.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
        this.firstRoute = firstRoute;
        this.byDefault = byDefault;
        this.unknown = unknown;
    }

    /** Every route that may be chosen. */
    public IntStream routes() {
        return IntStream.concat(IntStream.range(firstRoute, firstRoute + names.length), IntStream.of(unknown));
    }

    int choose(RequestHead head) {
        int chosen =
                switch (by) {
                    case HEADER -> byHeader(head);
                    case QUERY -> byQuery(head);
                    case MEDIA_TYPE -> byMediaType(head);
                    case PATH -> throw new IllegalStateException("a version in the path is matched as a path");
                };
        // A preflight lists header names but not values, so the first version handles it.
        return chosen == RouteTable.NONE && head instanceof Preflight ? firstRoute : chosen;
    }

    private int byHeader(RequestHead head) {
        int index = head.indexOf(field, 0);
        if (index < 0) {
            return byDefault;
        }
        for (int i = 0; i < names.length; i++) {
            if (ByteSlices.equal(head.buffer(), head.valueStart(index), head.valueEnd(index), names[i])) {
                return firstRoute + i;
            }
        }
        return unknown;
    }

    private int byQuery(RequestHead head) {
        long range = QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
        if (range < 0) {
            return byDefault;
        }
        for (int i = 0; i < names.length; i++) {
            if (QueryBytes.equalsDecoded(head.buffer(), (int) (range >>> 32), (int) range, names[i])) {
                return firstRoute + i;
            }
        }
        return unknown;
    }

    /**
     * Uses the first media range with a known version, then the content type, then the default if a range has no
     * version, and otherwise unknown. A content type without a known version is ignored.
     */
    private int byMediaType(RequestHead head) {
        int accepted = named(head, ACCEPT);
        if (accepted >= 0) {
            return firstRoute + accepted;
        }
        int sent = named(head, CONTENT_TYPE);
        if (sent >= 0) {
            return firstRoute + sent;
        }
        return accepted == MediaRange.OTHER_VERSION ? unknown : byDefault;
    }

    /** The index of the version in the header; negative if absent or unknown ({@link MediaRange}). */
    private int named(RequestHead head, HeaderName in) {
        byte[] buffer = head.buffer();
        boolean plain = false;
        boolean foreign = false;
        for (int i = head.indexOf(in, 0); i >= 0; i = head.indexOf(in, i + 1)) {
            int end = head.valueEnd(i);
            for (int start = head.valueStart(i); start < end; ) {
                int next = Octets.indexOf(buffer, ',', start, end);
                int version = MediaRange.version(buffer, start, next, names);
                if (version >= 0) {
                    return version;
                }
                plain |= version == MediaRange.NO_VERSION;
                foreign |= version == MediaRange.OTHER_VERSION;
                start = next + 1;
            }
        }
        return foreign && !plain ? MediaRange.OTHER_VERSION : MediaRange.NO_VERSION;
    }

    /**
     * The version that a media range names: {@code application/vnd.acme.v1+json} or {@code application/json;version=v1}.
     * Preferences ({@code q}) do not matter for it.
     */
    private static final class MediaRange {
        static final int NO_VERSION = -1;
        static final int OTHER_VERSION = -2;

        private static final byte[] VENDOR = "vnd.".getBytes(StandardCharsets.US_ASCII);
        private static final byte[] VERSION = "version".getBytes(StandardCharsets.US_ASCII);

        private MediaRange() {}

        /** Index of the version in {@code names}, or one of the constants. */
        static int version(byte[] buffer, int start, int end, byte[][] names) {
            int typeEnd = Octets.indexOf(buffer, ';', start, end);
            for (int at = typeEnd + 1; at < end; ) {
                int next = Octets.indexOf(buffer, ';', at, end);
                int equals = Octets.indexOf(buffer, '=', at, next);
                int from = Octets.skipSpaces(buffer, at, equals);
                if (equals < next && Octets.equalsIgnoreCase(buffer, from, equals, VERSION)) {
                    return ofParameter(buffer, equals + 1, Octets.trimEnd(buffer, equals + 1, next), names);
                }
                at = next + 1;
            }
            return ofSubtype(buffer, start, Octets.trimEnd(buffer, start, typeEnd), names);
        }

        private static int ofParameter(byte[] buffer, int start, int end, byte[][] names) {
            boolean quoted = end - start >= 2 && buffer[start] == '"' && buffer[end - 1] == '"';
            return quoted ? indexOf(buffer, start + 1, end - 1, names) : indexOf(buffer, start, end, names);
        }

        /** The part after the last dot of {@code vnd.acme.v1+json} is a version if it is known or looks like one. */
        private static int ofSubtype(byte[] buffer, int start, int end, byte[][] names) {
            int subtype = Octets.indexOf(buffer, '/', start, end) + 1;
            if (subtype + VENDOR.length > end
                    || !Octets.equalsIgnoreCase(buffer, subtype, subtype + VENDOR.length, VENDOR)) {
                return NO_VERSION;
            }
            int plus = Octets.indexOf(buffer, '+', subtype, end);
            int dot = plus;
            while (dot > subtype && buffer[dot - 1] != '.') {
                dot--;
            }
            if (dot == subtype + VENDOR.length) {
                return NO_VERSION; // vnd.acme: that is the vendor
            }
            int known = indexOf(buffer, dot, plus, names);
            return known >= 0 || looksLikeVersion(buffer, dot, plus) ? known : NO_VERSION;
        }

        /** v1, v2-beta, 3 */
        private static boolean looksLikeVersion(byte[] buffer, int start, int end) {
            int digit = start < end && ByteSlices.lower(buffer[start]) == 'v' ? start + 1 : start;
            return digit < end && buffer[digit] >= '0' && buffer[digit] <= '9';
        }

        private static int indexOf(byte[] buffer, int start, int end, byte[][] names) {
            for (int i = 0; i < names.length; i++) {
                if (ByteSlices.equal(buffer, start, end, names[i])) {
                    return i;
                }
            }
            return OTHER_VERSION;
        }
    }
}
