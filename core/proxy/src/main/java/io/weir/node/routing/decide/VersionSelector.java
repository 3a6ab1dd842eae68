package io.weir.node.routing.decide;

import io.weir.config.model.Api;
import io.weir.node.state.decide.MediaVersions;
import io.weir.node.state.decide.Preflight;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryBytes;
import io.weir.protocol.http.value.WeightedList;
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
    private final MediaVersions media;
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
        this.media = new MediaVersions(names);
        this.firstRoute = firstRoute;
        this.byDefault = byDefault;
        this.unknown = unknown;
    }

    /** Every route that may be chosen. */
    public IntStream routes() {
        return IntStream.concat(IntStream.range(firstRoute, firstRoute + names.length), IntStream.of(unknown));
    }

    int choose(RequestHead head) {
        int chosen = switch (by) {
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
     * Uses the known version that {@code Accept} prefers, the first of equals. Then follow the content type, and the default if a range
     * has no version, unless {@code Accept} refuses that version. A content type without a known version is ignored.
     */
    private int byMediaType(RequestHead head) {
        int accepted = named(head, ACCEPT);
        if (accepted >= 0) {
            return firstRoute + accepted;
        }
        int sent = named(head, CONTENT_TYPE);
        if (sent < 0 && accepted == MediaVersions.OTHER_VERSION) {
            return unknown;
        }
        int route = sent < 0 ? byDefault : firstRoute + sent;
        return route != RouteTable.NONE && isNamed(head, route - firstRoute) ? unknown : route;
    }

    /** The index of the best version in the header; negative if absent, unknown or refused ({@link MediaVersions}). */
    private int named(RequestHead head, HeaderName in) {
        byte[] buffer = head.buffer();
        int best = MediaVersions.NO_VERSION;
        int bestWeight = 0;
        boolean plain = false;
        boolean foreign = false;
        for (int i = head.indexOf(in, 0); i >= 0; i = head.indexOf(in, i + 1)) {
            for (int start = head.valueStart(i), next; start < head.valueEnd(i); start = next + 1) {
                next = WeightedList.memberEnd(buffer, start, head.valueEnd(i));
                int version = media.find(buffer, start, next);
                int weight = WeightedList.weight(buffer, start, next);
                if (version >= 0 && weight > bestWeight) {
                    best = version;
                    bestWeight = weight;
                }
                plain |= version == MediaVersions.NO_VERSION && weight > 0;
                foreign |= version != MediaVersions.NO_VERSION;
            }
        }
        return best < 0 && foreign && !plain ? MediaVersions.OTHER_VERSION : best;
    }

    /** Whether {@code Accept} names the version. If it has not been chosen for that, it is refused. */
    private boolean isNamed(RequestHead head, int version) {
        for (int i = head.indexOf(ACCEPT, 0); version >= 0 && i >= 0; i = head.indexOf(ACCEPT, i + 1)) {
            for (int start = head.valueStart(i), next; start < head.valueEnd(i); start = next + 1) {
                next = WeightedList.memberEnd(head.buffer(), start, head.valueEnd(i));
                if (media.find(head.buffer(), start, next) == version) {
                    return true;
                }
            }
        }
        return false;
    }
}
