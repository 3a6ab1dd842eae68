package io.weir.policy.validate;

import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.OpenApiParameter.ParameterReader;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.PercentEncoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An index of OpenAPI paths and operations, bucketed by segment count and first segment. Immutable. */
final class ContractPaths {
    private final String base;
    private final Map<PathBucket, List<Entry>> buckets;

    private ContractPaths(String base, Map<PathBucket, List<Entry>> shelves) {
        this.base = base;
        this.buckets = shelves;
    }

    /** @param first empty where the first segment has a parameter */
    private record PathBucket(int size, String first) {}

    private record Entry(OpenApiPath template, EnumMap<Method, ContractReader.Operation> operations) {}

    /** A matched path template and the request's segments. */
    record Match(OpenApiPath template, String[] segments, EnumMap<Method, ContractReader.Operation> operations) {
        /** HEAD is GET without its content (RFC 9110 §9.3.2). */
        ContractReader.@Nullable Operation operation(Method method) {
            ContractReader.Operation found = operations.get(method);
            return found == null && method == Method.HEAD ? operations.get(Method.GET) : found;
        }

        String allow() {
            List<String> names = new ArrayList<>();
            for (Method method : operations.keySet()) {
                names.add(method.name());
            }
            if (operations.containsKey(Method.GET) && !operations.containsKey(Method.HEAD)) {
                names.add(Method.HEAD.name());
            }
            return String.join(", ", names);
        }
    }

    /** Null: no such path is described. */
    @Nullable
    Match find(String path) {
        if (!path.startsWith(base) || path.length() == base.length() || path.charAt(base.length()) != '/') {
            return null;
        }
        String[] segments = path.substring(base.length() + 1).split("/", -1);
        Match found = segments[0].isEmpty() ? null : find(segments, segments[0]);
        return found == null ? find(segments, "") : found;
    }

    private @Nullable Match find(String[] segments, String first) {
        for (Entry entry : buckets.getOrDefault(new PathBucket(segments.length, first), List.of())) {
            if (entry.template().matches(segments)) {
                return new Match(entry.template(), segments, entry.operations());
            }
        }
        return null;
    }

    /** Collects operations. */
    static final class Builder {
        private final String base;
        private final Map<String, Entry> byPath = new HashMap<>();
        private final Map<String, String> shapes = new HashMap<>();

        Builder(String base) {
            this.base = base;
        }

        void add(String path, Method method, ContractReader.Operation operation) throws SchemaException {
            String pointer = Pointers.child("/paths", path);
            Entry known = byPath.get(path);
            if (known == null) {
                known = new Entry(OpenApiPath.of(path, pointer), ContractReader.none());
                byPath.put(path, known);
                String same = shapes.put(known.template().shape(), path);
                if (same != null) {
                    throw new SchemaException(
                            pointer, "is the same as " + same + " except for the names of parameters");
                }
            }
            known.operations().put(method, operation);
        }

        ContractPaths build() {
            Map<PathBucket, List<Entry>> shelves = new HashMap<>();
            for (Entry entry : byPath.values()) {
                PathBucket shelf =
                        new PathBucket(entry.template().size(), entry.template().first());
                shelves.computeIfAbsent(shelf, key -> new ArrayList<>()).add(entry);
            }
            for (List<Entry> entries : shelves.values()) {
                entries.sort((one, other) -> OpenApiPath.compare(one.template(), other.template()));
            }
            return new ContractPaths(base, shelves);
        }
    }

    /** A path template such as {@code /orders/{id}.json}, matched by segment against the normalised, encoded path. */
    static final class OpenApiPath {
        private final List<Segment> segments;

        private OpenApiPath(List<Segment> segments) {
            this.segments = segments;
        }

        /**
         * A literal with an optional parameter inside.
         *
         * @param name null if the segment is just {@code prefix}
         */
        private record Segment(String prefix, @Nullable String name, String suffix) {
            boolean matches(String segment) {
                if (name == null) {
                    return segment.equals(prefix);
                }
                return segment.length() > prefix.length() + suffix.length()
                        && segment.startsWith(prefix)
                        && segment.endsWith(suffix);
            }

            /** Lower is more specific: literal, then partly literal, then parameter. */
            int rank() {
                return name == null ? 0 : prefix.isEmpty() && suffix.isEmpty() ? 2 : 1;
            }
        }

        static OpenApiPath of(String path, String pointer) throws SchemaException {
            if (!path.startsWith("/")) {
                throw new SchemaException(pointer, "does not begin with a slash");
            }
            List<Segment> segments = new ArrayList<>();
            for (String segment : path.substring(1).split("/", -1)) {
                segments.add(segment(segment, pointer));
            }
            return new OpenApiPath(segments);
        }

        private static Segment segment(String text, String pointer) throws SchemaException {
            int open = text.indexOf('{');
            int close = text.indexOf('}', Math.max(open, 0));
            if (open < 0 && close < 0) {
                return new Segment(encoded(text), null, "");
            }
            boolean one = open >= 0
                    && close > open + 1
                    && text.indexOf('{', open + 1) < 0
                    && text.indexOf('}', close + 1) < 0;
            if (!one) {
                throw new SchemaException(pointer, "has more than one parameter in a segment, or an unmatched brace");
            }
            return new Segment(
                    encoded(text.substring(0, open)),
                    text.substring(open + 1, close),
                    encoded(text.substring(close + 1)));
        }

        /** As requests are normalised (RFC 3986 §3.3). */
        private static String encoded(String text) {
            return PercentEncoding.encode(text, PercentEncoding.SEGMENT + "%");
        }

        /** Checks that the template's parameters and the declared ones agree. */
        static void checkNames(String path, Collection<ParameterReader.Draft> parameters, String pointer)
                throws SchemaException {
            Set<String> described = new HashSet<>();
            for (ParameterReader.Draft parameter : parameters) {
                if (parameter.in() == OpenApiParameter.In.PATH) {
                    described.add(parameter.name());
                }
            }
            Set<String> named = of(path, pointer).names();
            if (!named.equals(described)) {
                throw new SchemaException(
                        pointer, "describes the path's parameters " + described + ", which are " + named);
            }
        }

        private Set<String> names() {
            Set<String> names = new HashSet<>();
            for (Segment segment : segments) {
                if (segment.name() != null) {
                    names.add(segment.name());
                }
            }
            return names;
        }

        int size() {
            return segments.size();
        }

        /** The first segment, or empty where it has a parameter. */
        String first() {
            Segment first = segments.get(0);
            return first.name() == null ? first.prefix() : "";
        }

        boolean matches(String[] path) {
            for (int i = 0; i < path.length; i++) {
                if (!segments.get(i).matches(path[i])) {
                    return false;
                }
            }
            return true;
        }

        /** The parameter's raw value, or null. Call only if {@link #matches} returned true. */
        @Nullable
        String value(String[] path, String name) {
            for (int i = 0; i < path.length; i++) {
                Segment segment = segments.get(i);
                if (name.equals(segment.name())) {
                    return path[i].substring(
                            segment.prefix().length(),
                            path[i].length() - segment.suffix().length());
                }
            }
            return null;
        }

        /** Templates with the same shape match the same paths. */
        String shape() {
            StringBuilder shape = new StringBuilder();
            for (Segment segment : segments) {
                shape.append('/')
                        .append(segment.prefix())
                        .append(segment.name() == null ? "" : "{}")
                        .append(segment.suffix());
            }
            return shape.toString();
        }

        /** Sorts the more specific template first (OpenAPI, Paths Object). */
        static int compare(OpenApiPath one, OpenApiPath other) {
            for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
                int rank = Integer.compare(
                        one.segments.get(i).rank(), other.segments.get(i).rank());
                if (rank != 0) {
                    return rank;
                }
            }
            return one.shape().compareTo(other.shape());
        }
    }
}
