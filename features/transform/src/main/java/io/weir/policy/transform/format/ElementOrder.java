package io.weir.policy.transform.format;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Where the children of elements stood, for those in which a tree loses that, as in {@code <a/><b/><a/>}. Members are found again by the
 * identity of their names, which copies of a tree keep. Single use.
 */
final class ElementOrder {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Read(JsonNode[] values, int[] positions) {}

    private final IdentityHashMap<String, Read> members = new IdentityHashMap<>();

    /** Returns the instance of the name that the tree must have. */
    String add(String name, JsonNode member, int[] positions) {
        String own = new String(name.toCharArray());
        members.put(own, new Read(elements(member), positions));
        return own;
    }

    boolean has(String name) {
        return !members.isEmpty() && members.containsKey(name);
    }

    /** One value for each element that the member is written as. */
    static JsonNode[] elements(JsonNode member) {
        JsonNode[] values = new JsonNode[member.isArray() ? member.size() : 1];
        for (int i = 0; i < values.length; i++) {
            values[i] = member.isArray() ? member.get(i) : member;
        }
        return values;
    }

    /** A new member comes last, and a new element after the one before it. The elements of one member keep their order. */
    int[] positions(String name, JsonNode[] values) {
        Read read = members.get(name);
        if (read != null && read.values.length == values.length && read.positions.length == values.length) {
            return read.positions;
        }
        Map<JsonNode, Deque<Integer>> byValue = new HashMap<>();
        for (int i = 0; read != null && i < Math.min(read.values.length, read.positions.length); i++) {
            byValue.computeIfAbsent(read.values[i], _ -> new ArrayDeque<>(1)).add(read.positions[i]);
        }
        int[] positions = new int[values.length];
        int last = read == null ? Integer.MAX_VALUE : read.positions[0];
        for (int i = 0; i < values.length; i++) {
            Deque<Integer> same = byValue.get(values[i]);
            last = same == null || same.isEmpty() ? last : Math.max(last, same.remove());
            positions[i] = last;
        }
        return positions;
    }
}
