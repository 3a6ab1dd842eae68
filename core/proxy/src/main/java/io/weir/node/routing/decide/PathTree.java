package io.weir.node.routing.decide;

import io.weir.node.routing.decide.RouteTable.RouteSelector;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A byte radix tree of one host pattern's paths. At each segment it tries a literal, then a parameter, then {@code
 * /**}, with backtracking. Each node is visited at most once, since it determines its position in the path. Immutable
 * once sealed.
 */
final class PathTree {
    private static final byte[] NOTHING = {};
    private static final Node[] NO_CHILDREN = {};

    private final Node root;

    /** Whether it has nodes of another tree. Those are copied on the way to a leaf. */
    private final boolean shares;

    /** Empty once sealed. */
    private List<Leaf> leaves = new ArrayList<>();

    private static final class Node {
        private byte[] label;
        private byte[] firsts = NOTHING;
        private Node[] children = NO_CHILDREN;
        private @Nullable Node parameter;
        private @Nullable Leaf exact;
        private @Nullable Leaf rest;

        Node(byte[] label) {
            this.label = label;
        }

        Node copy() {
            Node copy = new Node(label);
            copy.firsts = firsts;
            copy.children = children.clone();
            copy.parameter = parameter;
            copy.exact = exact;
            copy.rest = rest;
            return copy;
        }

        int indexOf(byte first) {
            for (int i = 0; i < firsts.length; i++) {
                if (firsts[i] == first) {
                    return i;
                }
            }
            return -1;
        }

        void add(Node child) {
            firsts = Arrays.copyOf(firsts, firsts.length + 1);
            firsts[firsts.length - 1] = child.label[0];
            children = Arrays.copyOf(children, children.length + 1);
            children[children.length - 1] = child;
        }

        boolean spells(byte[] buffer, int at, int end) {
            byte[] text = label;
            if (end - at < text.length) {
                return false;
            }
            for (int i = 1; i < text.length; i++) {
                if (buffer[at + i] != text[i]) {
                    return false;
                }
            }
            return true;
        }
    }

    PathTree() {
        root = new Node(NOTHING);
        shares = false;
    }

    /** A copy that can be changed. */
    PathTree(PathTree sealed) {
        root = sealed.root.copy();
        shares = true;
    }

    /** The leaf of a pattern, open for changes. */
    Leaf leaf(String pattern) {
        boolean open = pattern.endsWith("/**");
        String path = open ? pattern.substring(0, pattern.length() - 3) : pattern;
        Node node = root;
        int from = 0;
        for (int brace = path.indexOf("/{"); brace >= 0; brace = path.indexOf("/{", from)) {
            node = literal(node, path.substring(from, brace + 1));
            node.parameter = node.parameter == null ? new Node(NOTHING) : own(node.parameter);
            node = node.parameter;
            from = path.indexOf('}', brace) + 1;
        }
        node = literal(node, path.substring(from));
        Leaf leaf = open ? node.rest : node.exact;
        if (leaf == null || leaf.isSealed()) {
            leaf = leaf == null ? new Leaf() : leaf.copy();
            leaves.add(leaf);
        }
        if (open) {
            node.rest = leaf;
        } else {
            node.exact = leaf;
        }
        return leaf;
    }

    private Node own(Node node) {
        return shares ? node.copy() : node;
    }

    /** Call it after the last change. See {@link Leaf#seal}. */
    void seal(IntUnaryOperator positions) {
        leaves.forEach(leaf -> leaf.seal(positions));
        leaves = List.of();
    }

    /** Finds or creates the node reached from {@code node} by {@code text}. */
    private Node literal(Node node, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Node at = node;
        int from = 0;
        while (from < bytes.length) {
            int index = at.indexOf(bytes[from]);
            if (index < 0) {
                Node child = new Node(Arrays.copyOfRange(bytes, from, bytes.length));
                at.add(child);
                return child;
            }
            Node child = own(at.children[index]);
            at.children[index] = child;
            int end = Math.min(bytes.length, from + child.label.length);
            int common = Arrays.mismatch(child.label, 0, child.label.length, bytes, from, end);
            if (common >= 0 && common < child.label.length) {
                child = split(at, index, common);
            }
            from += child.label.length;
            at = child;
        }
        return at;
    }

    private static Node split(Node parent, int index, int length) {
        Node child = parent.children[index];
        Node upper = new Node(Arrays.copyOf(child.label, length));
        child.label = Arrays.copyOfRange(child.label, length, child.label.length);
        upper.add(child);
        parent.children[index] = upper;
        return upper;
    }

    /** @param path {@code [start, end)} is matched instead of the path in {@code head} */
    int match(byte[] path, int start, int end, RequestHead head, Captures captures) {
        return find(root, path, start, end, head, captures);
    }

    private static int find(Node node, byte[] buffer, int at, int end, RequestHead head, Captures captures) {
        if (at == end) {
            int route = node.exact == null ? RouteTable.NONE : node.exact.choose(buffer, end, head, captures);
            if (route != RouteTable.NONE) {
                return route;
            }
        } else {
            int route = below(node, buffer, at, end, head, captures);
            if (route != RouteTable.NONE) {
                return route;
            }
        }
        boolean border = at == end || buffer[at] == '/';
        int route = node.rest == null || !border ? RouteTable.NONE : node.rest.choose(buffer, end, head, captures);
        if (route != RouteTable.NONE) {
            captures.rest(at);
        }
        return route;
    }

    private static int below(Node node, byte[] buffer, int at, int end, RequestHead head, Captures captures) {
        int index = node.indexOf(buffer[at]);
        if (index >= 0 && node.children[index].spells(buffer, at, end)) {
            Node child = node.children[index];
            int route = find(child, buffer, at + child.label.length, end, head, captures);
            if (route != RouteTable.NONE) {
                return route;
            }
        }
        if (node.parameter == null || buffer[at] == '/') {
            return RouteTable.NONE;
        }
        int segmentEnd = at;
        while (segmentEnd < end && buffer[segmentEnd] != '/') {
            segmentEnd++;
        }
        int before = captures.parameters();
        captures.addParameter(at, segmentEnd);
        int route = find(node.parameter, buffer, segmentEnd, end, head, captures);
        if (route == RouteTable.NONE) {
            captures.truncate(before);
        }
        return route;
    }

    /** The routes of one host and path, the most specific first. Not changed once it is sealed. */
    static final class Leaf {
        /** Fewer candidates are scanned linearly. */
        static final int WORTH_AN_INDEX = 8;

        private static final RouteSelector[] OPEN = {};

        /** Empty once it is sealed. */
        private List<RouteCandidate> candidates = new ArrayList<>(1);

        private RouteSelector[] choices = OPEN;

        @SuppressWarnings("ReferenceEquality")
        private boolean isSealed() {
            return choices != OPEN;
        }

        /** One that is open again. */
        private Leaf copy() {
            Leaf copy = new Leaf();
            for (RouteSelector choice : choices) {
                copy.candidates.addAll(
                        choice instanceof HeaderValueIndex index
                                ? List.of(index.candidates)
                                : List.of((RouteCandidate) choice));
            }
            return copy;
        }

        void add(RouteCandidate candidate) {
            candidates.add(candidate);
        }

        /**
         * Call it after the last {@link #add}.
         *
         * @param positions by slot: the place among all routes, or {@link RouteTable#NONE} for one that is removed
         */
        void seal(IntUnaryOperator positions) {
            candidates.removeIf(one -> positions.applyAsInt(one.slot) == RouteTable.NONE);
            if (candidates.size() == 1) {
                choices = candidates.toArray(RouteSelector[]::new);
                candidates = List.of();
                return;
            }
            candidates.sort(
                    Comparator.<RouteCandidate>naturalOrder().thenComparingInt(one -> positions.applyAsInt(one.slot)));
            List<RouteSelector> inOrder = new ArrayList<>();
            int from = 0;
            while (from < candidates.size()) {
                Set<HeaderName> common =
                        new LinkedHashSet<>(candidates.get(from).valuedHeaders());
                int to = endOfRun(from, common);
                List<RouteCandidate> run = candidates.subList(from, to);
                if (run.size() >= WORTH_AN_INDEX) {
                    inOrder.add(new HeaderValueIndex(common.iterator().next(), run));
                } else {
                    inOrder.addAll(run);
                }
                from = to;
            }
            choices = inOrder.toArray(RouteSelector[]::new);
            candidates = List.of();
        }

        /** The end of the run from {@code from} that tests a common header's value. {@code common} retains those headers. */
        private int endOfRun(int from, Set<HeaderName> common) {
            int to = from + 1;
            while (to < candidates.size() && !common.isEmpty()) {
                Set<HeaderName> shared = new LinkedHashSet<>(common);
                shared.retainAll(candidates.get(to).valuedHeaders());
                if (shared.isEmpty()) {
                    return to;
                }
                common.retainAll(shared);
                to++;
            }
            return to;
        }

        int choose(byte[] path, int end, RequestHead head, Captures captures) {
            for (RouteSelector choice : choices) {
                int route = choice.choose(path, end, head, captures);
                if (route != RouteTable.NONE) {
                    return route;
                }
            }
            return RouteTable.NONE;
        }
    }

    /**
     * Indexes candidates by the required value of one header, as with a route per tenant. Gives the same result as a linear
     * scan, even if the header is repeated. Immutable; does not allocate.
     */
    private static final class HeaderValueIndex implements RouteSelector {
        private static final int[] FREE = new int[0];

        private final HeaderName field;
        private final RouteCandidate[] candidates;
        private final byte[][] values;
        private final int[][] positions;

        /** @param candidates each requires a value of {@code field}; earlier ones win */
        HeaderValueIndex(HeaderName field, List<RouteCandidate> candidates) {
            this.field = field;
            this.candidates = candidates.toArray(RouteCandidate[]::new);
            Map<String, List<Integer>> byValue = new LinkedHashMap<>();
            for (int i = 0; i < this.candidates.length; i++) {
                byte[] value = this.candidates[i].valueOf(field);
                byValue.computeIfAbsent(new String(value, StandardCharsets.ISO_8859_1), _ -> new ArrayList<>())
                        .add(i);
            }
            int size = Integer.highestOneBit(byValue.size() + 1) * 4;
            values = new byte[size][];
            positions = new int[size][];
            Arrays.fill(positions, FREE);
            byValue.forEach((value, at) -> put(
                    value.getBytes(StandardCharsets.ISO_8859_1),
                    at.stream().mapToInt(Integer::intValue).toArray()));
        }

        @SuppressWarnings("ReferenceEquality")
        private void put(byte[] value, int[] at) {
            int slot = hash(value, 0, value.length) & (values.length - 1);
            while (positions[slot] != FREE) {
                slot = (slot + 1) & (values.length - 1);
            }
            values[slot] = value;
            positions[slot] = at;
        }

        @Override
        public int choose(byte[] path, int end, RequestHead head, Captures captures) {
            int best = candidates.length;
            int route = RouteTable.NONE;
            for (int line = head.indexOf(field, 0); line >= 0; line = head.indexOf(field, line + 1)) {
                for (int position : find(head.buffer(), head.valueStart(line), head.valueEnd(line))) {
                    int here =
                            position < best ? candidates[position].choose(path, end, head, captures) : RouteTable.NONE;
                    if (here != RouteTable.NONE) {
                        best = position;
                        route = here;
                    }
                }
            }
            return route;
        }

        @SuppressWarnings("ReferenceEquality")
        private int[] find(byte[] buffer, int start, int end) {
            int slot = hash(buffer, start, end) & (values.length - 1);
            while (positions[slot] != FREE && !ByteSlices.equal(buffer, start, end, values[slot])) {
                slot = (slot + 1) & (values.length - 1);
            }
            return positions[slot];
        }

        private static int hash(byte[] buffer, int start, int end) {
            int hash = 0;
            for (int i = start; i < end; i++) {
                hash = hash * 31 + buffer[i];
            }
            return ByteSlices.spread(hash);
        }
    }
}
