package io.weir.node.decide.route;

import io.weir.config.model.Route.Match;
import io.weir.node.decide.route.RouteTable.RouteSelector;
import io.weir.node.decide.route.RouteTable.RouteSpec;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A route's conditions other than host and path. Sorted most specific first: by header and query conditions, then
 * methods, then listeners (matching {@code AmbiguousRoutes} in configuration validation). Immutable.
 */
final class RouteCandidate implements RouteSelector, Comparable<RouteCandidate> {
    private static final String[] NO_TEXTS = {};

    private final int route;
    private final @Nullable VersionSelector versions;
    private final int methodBits;
    private final String[] otherMethods;
    private final String[] listeners;
    private final FieldTest[] headers;
    private final FieldTest[] query;

    /** @param value null to test only for presence */
    private record FieldTest(HeaderName field, byte[] name, byte @Nullable [] value) {
        private static final FieldTest[] NONE = {};

        static FieldTest[] of(List<Match.FieldMatch> matches) {
            return matches.isEmpty()
                    ? NONE
                    : matches.stream()
                            .map(match -> new FieldTest(
                                    HeaderName.of(match.name()),
                                    match.name().getBytes(StandardCharsets.UTF_8),
                                    match.value()
                                            .map(value -> value.getBytes(StandardCharsets.UTF_8))
                                            .orElse(null)))
                            .toArray(FieldTest[]::new);
        }
    }

    RouteCandidate(RouteSpec spec) {
        Match match = spec.match();
        route = spec.route();
        versions = spec.versions();
        methodBits = bits(match.methods());
        otherMethods = texts(match.methods().stream()
                .filter(method -> known(method) == Method.OTHER)
                .toList());
        listeners = texts(match.listeners());
        headers = FieldTest.of(match.headers());
        query = FieldTest.of(match.query());
    }

    private static String[] texts(List<String> list) {
        return list.isEmpty() ? NO_TEXTS : list.toArray(String[]::new);
    }

    /** Zero means any method. GET implies HEAD (RFC 9110 §9.3.2). */
    private static int bits(List<String> methods) {
        int bits = 0;
        for (String method : methods) {
            bits |= known(method).bit();
        }
        boolean get = (bits & Method.GET.bit()) != 0;
        return get ? bits | Method.HEAD.bit() : bits;
    }

    private static Method known(String method) {
        for (Method known : Method.values()) {
            if (known.name().equals(method)) {
                return known;
            }
        }
        return Method.OTHER;
    }

    @Override
    public int compareTo(RouteCandidate other) {
        int byFields = Integer.compare(other.headers.length + other.query.length, headers.length + query.length);
        if (byFields != 0) {
            return byFields;
        }
        int byMethod = Boolean.compare(other.methodBits != 0, methodBits != 0);
        return byMethod != 0 ? byMethod : Boolean.compare(other.listeners.length > 0, listeners.length > 0);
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

    /** Returns the route if all conditions hold. If only the method differs, records the allowed ones in {@code captures}. */
    @Override
    public int choose(RequestHead head, Captures captures) {
        if (!onListener(head) || !hasHeaders(head) || !hasQuery(head)) {
            return RouteTable.NONE;
        }
        if (methodBits != 0 && !hasMethod(head)) {
            captures.allow(methodBits);
            return RouteTable.NONE;
        }
        return versions == null ? route : versions.choose(head);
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
}
