package io.weir.policy.grpc.decide;

import io.weir.policy.grpc.decide.HttpRuleTemplate.Literal;
import io.weir.policy.grpc.decide.HttpRuleTemplate.Segment;
import io.weir.policy.grpc.decide.HttpRuleTemplate.Wild;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the binding for a method and path in a segment trie. More specific branches go first: a literal, then {@code
 * *}, then {@code **}; a verb before none. Each node is visited at most once, so lookup time is bounded by the table
 * size. Immutable.
 */
public final class BindingTable<T> {
    /** Matches every method. */
    public static final String ANY_METHOD = "*";

    private final Node<T> root;

    private BindingTable(Node<T> root) {
        this.root = root;
    }

    /** The result of a lookup. */
    public sealed interface Lookup<T> {}

    /** @param segments the raw path segments, without the verb */
    public record Found<T>(T value, HttpRuleTemplate template, List<String> segments) implements Lookup<T> {
        /** The raw value of the variable at this index. */
        public String variable(int index) {
            HttpRuleTemplate.Variable variable = template.variables().get(index);
            int to = variable.to() == HttpRuleTemplate.Variable.OPEN ? segments.size() : variable.to();
            return String.join("/", segments.subList(variable.from(), to));
        }
    }

    /** @param allowed the methods bound to the path, sorted; empty if the path is unknown */
    public record Missed<T>(List<String> allowed) implements Lookup<T> {}

    private record Entry<T>(String method, HttpRuleTemplate template, T value) {
        boolean takes(String asked) {
            return method.equals(ANY_METHOD) || method.equals(asked);
        }
    }

    private static final class Node<T> {
        private final Map<String, Node<T>> literals = new HashMap<>();
        private final List<Entry<T>> ends = new ArrayList<>();
        private final List<Entry<T>> open = new ArrayList<>();
        private @Nullable Node<T> one;

        Node<T> child(Segment segment) {
            if (segment instanceof Literal literal) {
                return literals.computeIfAbsent(literal.text(), _ -> new Node<>());
            }
            Node<T> known = one == null ? new Node<>() : one;
            one = known;
            return known;
        }
    }

    /**
     * @param method in capitals, as it was sent
     * @param path begins with a slash, without query
     */
    public Lookup<T> find(String method, String path) {
        List<String> segments = split(path);
        Search<T> search = new Search<>(method, segments);
        int last = segments.size() - 1;
        String text = last < 0 ? "" : segments.get(last);
        int colon = text.lastIndexOf(':');
        if (colon >= 0) {
            segments.set(last, text.substring(0, colon));
            Found<T> found = search.from(root, 0, text.substring(colon + 1));
            if (found != null) {
                return found;
            }
            segments.set(last, text);
        }
        Found<T> found = search.from(root, 0, "");
        return found == null ? new Missed<>(List.copyOf(search.allowed)) : found;
    }

    private static List<String> split(String path) {
        List<String> segments = new ArrayList<>();
        int start = 1;
        while (start < path.length()) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            segments.add(path.substring(start, end));
            start = end + 1;
            if (start == path.length()) {
                segments.add("");
            }
        }
        return segments;
    }

    private static final class Search<T> {
        private final String method;
        private final List<String> segments;
        private final TreeSet<String> allowed = new TreeSet<>();

        Search(String method, List<String> segments) {
            this.method = method;
            this.segments = segments;
        }

        @Nullable
        Found<T> from(Node<T> node, int depth, String verb) {
            Found<T> found = null;
            if (depth == segments.size()) {
                found = among(node.ends, verb);
            } else {
                String segment = segments.get(depth);
                Node<T> literal = node.literals.get(segment);
                if (literal != null) {
                    found = from(literal, depth + 1, verb);
                }
                if (found == null && node.one != null && !segment.isEmpty()) {
                    found = from(node.one, depth + 1, verb);
                }
            }
            return found == null ? among(node.open, verb) : found;
        }

        private @Nullable Found<T> among(List<Entry<T>> entries, String verb) {
            Entry<T> any = null;
            for (Entry<T> entry : entries) {
                if (!entry.template().verb().equals(verb)) {
                    continue;
                }
                if (entry.method().equals(method)) {
                    return found(entry);
                }
                any = entry.takes(method) ? entry : any;
                allowed.add(entry.method());
            }
            return any == null ? null : found(any);
        }

        private Found<T> found(Entry<T> entry) {
            return new Found<>(entry.value(), entry.template(), List.copyOf(segments));
        }
    }

    /** Collects bindings. One use. */
    public static final class Builder<T> {
        private final Node<T> root = new Node<>();
        private final Map<String, T> known = new HashMap<>();

        /** Adds a binding and returns null, or returns the conflicting binding and adds nothing. */
        public @Nullable T add(String method, HttpRuleTemplate template, T value) {
            T other = known.putIfAbsent(method + ' ' + template.shape(), value);
            if (other != null) {
                return other;
            }
            Node<T> node = root;
            for (Segment segment : template.segments()) {
                if (segment != Wild.REST) {
                    node = node.child(segment);
                }
            }
            (template.isOpen() ? node.open : node.ends).add(new Entry<>(method, template, value));
            return null;
        }

        public BindingTable<T> build() {
            return new BindingTable<>(root);
        }
    }
}
