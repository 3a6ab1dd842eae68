package io.weir.policy.validate;

import io.weir.config.parse.OpenApiUrls;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.PercentEncoding;
import java.util.ArrayList;
import java.util.Comparator;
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

    private ContractPaths(String base, Map<PathBucket, List<Entry>> buckets) {
        this.base = base;
        this.buckets = buckets;
    }

    /** @param first empty where the first segment has a parameter */
    private record PathBucket(int size, String first) {}

    private record Entry(OpenApiPath template, Map<String, ContractReader.Operation> operations) {}

    /** The request's segments, and the operations of its path. */
    record Match(String[] segments, Map<String, ContractReader.Operation> operations) {
        /** HEAD is GET without its content (RFC 9110 §9.3.2). */
        ContractReader.@Nullable Operation operation(String method) {
            ContractReader.Operation found = operations.get(method);
            return found == null && method.equals("HEAD") ? operations.get("GET") : found;
        }

        String allow() {
            List<String> names = new ArrayList<>(operations.keySet());
            names.sort(Comparator.comparing(Method::of).thenComparing(Comparator.naturalOrder()));
            if (operations.containsKey("GET") && !operations.containsKey("HEAD")) {
                names.add("HEAD");
            }
            return String.join(", ", names);
        }
    }

    /** Null: no such path is described. */
    @Nullable
    Match find(String path) {
        if (!path.startsWith(base) || path.length() > base.length() && path.charAt(base.length()) != '/') {
            return null;
        }
        // Clients call the path / of a server with and without the slash.
        String[] segments =
                path.substring(Math.min(path.length(), base.length() + 1)).split("/", -1);
        Match found = segments[0].isEmpty() ? null : find(segments, segments[0]);
        return found == null ? find(segments, "") : found;
    }

    private @Nullable Match find(String[] segments, String first) {
        for (Entry entry : buckets.getOrDefault(new PathBucket(segments.length, first), List.of())) {
            if (entry.template().matches(segments)) {
                return new Match(segments, entry.operations());
            }
        }
        return null;
    }

    /** Collects operations. */
    static final class Builder {
        private final String base;
        private final Map<String, Entry> byShape = new HashMap<>();

        Builder(String base) {
            this.base = base;
        }

        /** Returns false if it replaces an operation that has the same requests. */
        boolean add(String method, ContractReader.Operation operation) {
            OpenApiPath template = operation.template();
            return byShape.computeIfAbsent(template.shape(), _ -> new Entry(template, new HashMap<>()))
                            .operations()
                            .put(method, operation)
                    == null;
        }

        ContractPaths build() {
            Map<PathBucket, List<Entry>> buckets = new HashMap<>();
            for (Entry entry : byShape.values()) {
                PathBucket bucket =
                        new PathBucket(entry.template().size(), entry.template().first());
                buckets.computeIfAbsent(bucket, _ -> new ArrayList<>()).add(entry);
            }
            for (List<Entry> entries : buckets.values()) {
                entries.sort((one, other) -> OpenApiPath.compare(one.template(), other.template()));
            }
            return new ContractPaths(base, buckets);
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

            List<Segment> segments = new ArrayList<>();
            for (String segment : OpenApiUrls.template(path).substring(1).split("/", -1)) {
                segments.add(segment(segment, pointer));
            }
            return new OpenApiPath(segments);
        }

        private static Segment segment(String text, String pointer) throws SchemaException {
            int open = text.indexOf('{');
            // Several parameters in a segment count as one, whose value is not checked.
            int close = text.lastIndexOf('}');
            if (open < 0 && close < 0) {
                return new Segment(encoded(text), null, "");
            }
            if (open < 0 || close <= open + 1) {
                throw new SchemaException(pointer, "has an unmatched brace");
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

        Set<String> names() {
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
            Segment first = segments.getFirst();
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
            // The longer text is more specific: {id}.meta.json before {id}.json.
            int length = Integer.compare(other.shape().length(), one.shape().length());
            return length != 0 ? length : one.shape().compareTo(other.shape());
        }
    }
}
