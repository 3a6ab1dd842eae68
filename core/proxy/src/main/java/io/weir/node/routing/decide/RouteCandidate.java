package io.weir.node.routing.decide;

import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.RouteTable.RouteSelector;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A route's conditions other than host and path. Sorted most specific first: by rank, then a path expression, then header,
 * query and cookie conditions, then methods, then listeners, then values before expressions
 * (matching {@code AmbiguousRoutes} in configuration validation). Immutable.
 */
final class RouteCandidate implements RouteSelector, Comparable<RouteCandidate> {
    private static final String[] NO_TEXTS = {};
    private static final Comparator<RouteCandidate> ORDER = Comparator.<RouteCandidate, Boolean>comparing(
                    one -> one.regexes == null || !one.regexes.hasPath())
            .thenComparingInt(one -> -one.conditionCount)
            .thenComparing(one -> one.methodBits == 0)
            .thenComparing(one -> !one.local)
            .thenComparingInt(one -> one.regexes == null ? 0 : one.regexes.fieldCount());

    final int slot;
    private final @Nullable VersionSelector versions;
    private final int methodBits;
    private final String[] otherMethods;
    private final String[] listeners;
    private final FieldTest[] headers;
    private final FieldTest[] query;
    private final FieldTest[] cookies;
    private final @Nullable RouteRegexes regexes;
    private final @Nullable ExtraConditions extras;
    private final int rank;
    private final int conditionCount;
    private final boolean local;
    private final boolean internal;
    private final boolean strictMethods;

    /** @param value null to test only for presence */
    private record FieldTest(HeaderName field, String text, byte[] name, byte @Nullable [] value) {
        private static final FieldTest[] NONE = {};

        static FieldTest[] of(List<Match.FieldMatch> matches) {
            return matches.isEmpty()
                    ? NONE
                    : matches.stream()
                            .filter(match -> !match.any())
                            .map(match -> new FieldTest(
                                    HeaderName.of(match.name()),
                                    match.name(),
                                    match.name().getBytes(StandardCharsets.UTF_8),
                                    match.value()
                                            .map(value -> value.getBytes(StandardCharsets.UTF_8))
                                            .orElse(null)))
                            .toArray(FieldTest[]::new);
        }
    }

    /** @param reading see {@link RouteRegexes#of} */
    RouteCandidate(RouteSpec spec, int slot, int reading) {
        Match match = spec.match();
        this.slot = slot;
        versions = spec.versions();
        strictMethods = match.extras().strictMethods();
        methodBits = bits(match.methods(), strictMethods);
        rank = match.extras().rank();
        conditionCount = match.fieldCount();
        local = match.isLocal();
        internal = match.isInternal();
        extras = ExtraConditions.of(match);
        otherMethods = match.methods().isEmpty()
                ? NO_TEXTS
                : texts(match.methods().stream()
                        .filter(method -> Method.of(method) == Method.OTHER)
                        .toList());
        listeners = texts(match.listeners());
        headers = FieldTest.of(match.headers());
        query = FieldTest.of(match.query());
        cookies = FieldTest.of(match.cookies());
        regexes = RouteRegexes.of(match, reading);
    }

    private static String[] texts(List<String> list) {
        return list.isEmpty() ? NO_TEXTS : list.toArray(String[]::new);
    }

    /** Zero means any method. GET implies HEAD (RFC 9110 §9.3.2). */
    private static int bits(List<String> methods, boolean strict) {
        int bits = 0;
        for (String method : methods) {
            bits |= Method.of(method).bit();
        }
        boolean get = (bits & Method.GET.bit()) != 0;
        return get && !strict ? bits | Method.HEAD.bit() : bits;
    }

    @Override
    public int compareTo(RouteCandidate other) {
        return rank > 0 || other.rank > 0 ? Integer.compare(other.rank, rank) : ORDER.compare(this, other);
    }

    /** The headers for which it requires a specific value. */
    List<HeaderName> valuedHeaders() {
        return Arrays.stream(headers)
                .filter(test -> test.value != null)
                .map(FieldTest::field)
                .toList();
    }

    /** The required value; {@code field} is one of {@link #valuedHeaders}. */
    byte[] valueOf(HeaderName field) {
        for (FieldTest test : headers) {
            if (test.value != null && test.field.equals(field)) {
                return test.value;
            }
        }
        throw new IllegalArgumentException("no value of " + field + " is asked for");
    }

    /** Chooses the route if all conditions hold. If only the method differs, records the allowed ones in {@code captures}. */
    @Override
    public int choose(byte[] path, int end, RequestHead head, Captures captures) {
        if (internal != head.isInternal()
                || !onListener(head)
                || !hasHeaders(head)
                || !hasQuery(head)
                || !hasCookies(head)
                || extras != null && !extras.hold(path, end, head)) {
            return RouteTable.NONE;
        }
        Map<String, String> groups = regexes == null ? Map.of() : regexes.match(path, end, head);
        if (groups == null) {
            return RouteTable.NONE;
        }
        if (methodBits != 0 && !hasMethod(head)) {
            captures.allow(strictMethods ? 0 : methodBits);
            return RouteTable.NONE;
        }
        if (regexes != null) {
            captures.groups(groups);
        }
        return versions == null ? slot : RouteTable.mirror(versions.choose(head));
    }

    private boolean hasMethod(RequestHead head) {
        Method method = head.method();
        if ((methodBits & method.bit()) == 0) {
            return false;
        }
        if (method != Method.OTHER) {
            return true;
        }
        String text = head.methodText();
        for (String other : otherMethods) {
            if (other.equals(text)) {
                return true;
            }
        }
        return false;
    }

    private boolean onListener(RequestHead head) {
        for (String listener : listeners) {
            if (listener.equals(head.listener())) {
                return true;
            }
        }
        return listeners.length == 0;
    }

    private boolean hasHeaders(RequestHead head) {
        for (FieldTest test : headers) {
            if (!hasHeader(head, test)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasHeader(RequestHead head, FieldTest test) {
        byte[] value = test.value;
        for (int i = head.indexOf(test.field, 0); i >= 0; i = head.indexOf(test.field, i + 1)) {
            if (value == null || ByteSlices.equal(head.buffer(), head.valueStart(i), head.valueEnd(i), value)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasQuery(RequestHead head) {
        for (FieldTest test : query) {
            long range = QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), test.name);
            if (range < 0) {
                return false;
            }
            byte[] value = test.value;
            if (value != null && !QueryBytes.equalsDecoded(head.buffer(), (int) (range >>> 32), (int) range, value)) {
                return false;
            }
        }
        return true;
    }

    private boolean hasCookies(RequestHead head) {
        for (FieldTest test : cookies) {
            long range = Cookies.range(head, test.text);
            byte[] value = test.value;
            if (range < 0
                    || value != null && !ByteSlices.equal(head.buffer(), (int) (range >>> 32), (int) range, value)) {
                return false;
            }
        }
        return true;
    }
}
