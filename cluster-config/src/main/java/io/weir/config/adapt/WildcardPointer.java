package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.json.JsonPointer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A JSON Pointer (RFC 6901) in which {@code *} selects every array element. The prefix up to the last {@code *} selects
 * the slots to visit; the rest is resolved against each of them. Immutable.
 */
final class WildcardPointer {
    private static final String EACH = "*";

    private final String text;
    private final String[] each;
    private final String[] rest;

    private WildcardPointer(String text, String[] each, String[] rest) {
        this.text = text;
        this.each = each;
        this.rest = rest;
    }

    static WildcardPointer of(String text) {
        String[] tokens = JsonPointer.tokens(text);
        int last = 0;
        for (int i = 0; i < tokens.length; i++) {
            last = tokens[i].equals(EACH) ? i + 1 : last;
        }
        return new WildcardPointer(text, Arrays.copyOf(tokens, last), Arrays.copyOfRange(tokens, last, tokens.length));
    }

    /** Whether it visits the same elements as {@code other}. */
    boolean hasSamePrefix(WildcardPointer other) {
        return Arrays.equals(each, other.each);
    }

    /** Whether it selects at most one location. */
    boolean isSingle() {
        return each.length == 0;
    }

    @Override
    public String toString() {
        return text;
    }

    /** Called for each slot that the prefix selects. */
    interface Visit {
        void at(JsonSlot base) throws AdaptationException;
    }

    /** Visits in reverse order, so that elements can be removed. */
    void visit(AdaptedMessage message, Visit visit) throws AdaptationException {
        visit(new JsonSlot.Root(message), 0, visit);
    }

    private void visit(JsonSlot slot, int depth, Visit visit) throws AdaptationException {
        if (depth == each.length) {
            visit.at(slot);
            return;
        }
        JsonNode node = slot.get();
        String token = each[depth];
        if (token.equals(EACH)) {
            if (node instanceof ArrayNode array) {
                for (int i = array.size() - 1; i >= 0; i--) {
                    visit(new JsonSlot.Element(array, i), depth + 1, visit);
                }
            }
            return;
        }
        JsonSlot next = child(node, token);
        if (next != null) {
            visit(next, depth + 1, visit);
        }
    }

    /** The slot relative to {@code base}, or null if unreachable. */
    @Nullable
    JsonSlot find(JsonSlot base) {
        JsonSlot slot = base;
        for (String token : rest) {
            JsonSlot next = child(slot.get(), token);
            if (next == null) {
                return null;
            }
            slot = next;
        }
        return slot;
    }

    /** The value relative to {@code base}, or null. */
    @Nullable
    JsonNode value(JsonSlot base) {
        JsonSlot slot = find(base);
        return slot == null ? null : slot.get();
    }

    /** Sets the value, creating missing parent objects. Returns false if a parent is not an object. */
    boolean put(JsonSlot base, JsonNode value) {
        JsonSlot slot = base;
        for (String token : rest) {
            JsonNode node = slot.get();
            if (node == null || node.isNull()) {
                node = JsonNodeFactory.instance.objectNode();
                slot.set(node);
            }
            slot = child(node, token);
            if (slot == null) {
                return false;
            }
        }
        slot.set(value);
        return true;
    }

    /**
     * In a partial update, null deletes a subtree and an array is replaced whole. Writing below a null or into a
     * missing array would therefore change other data, and is rejected.
     */
    void checkPartial(JsonSlot base) throws AdaptationException {
        JsonSlot slot = base;
        for (int i = 0; i < rest.length; i++) {
            JsonNode node = slot == null ? null : slot.get();
            if (node != null && node.isNull()) {
                throw new AdaptationException(this + " is inside a value that is replaced as a whole");
            }
            if (node == null && JsonPointer.index(rest[i], Integer.MAX_VALUE) >= 0) {
                throw new AdaptationException(this + " is in an array that does not exist");
            }
            slot = child(node, rest[i]);
        }
    }

    /** Whether a scalar (null, in a partial update) replaces an ancestor that is not shared with {@code other}. */
    boolean isCleared(JsonSlot base, @Nullable WildcardPointer other) {
        JsonSlot slot = base;
        for (int i = 0; i < rest.length; i++) {
            JsonNode node = slot.get();
            JsonSlot next = child(node, rest[i]);
            if (node != null && next == null) {
                return other == null || other.rest.length < i || !Arrays.equals(rest, 0, i, other.rest, 0, i);
            } else if (next == null) {
                return false;
            }
            slot = next;
        }
        return false;
    }

    /** Whether the body has any value at the location of the visited array. */
    boolean isArrayNamed(AdaptedMessage message) {
        JsonNode node = message.body();
        for (String token : each) {
            JsonSlot next = token.equals(EACH) ? null : child(node, token);
            if (next == null) {
                break;
            }
            node = next.get();
        }
        return node != null;
    }

    /** Whether the pointer ends at the visited slots. */
    boolean endsAtPrefix() {
        return rest.length == 0;
    }

    private static @Nullable JsonSlot child(@Nullable JsonNode node, String token) {
        if (node instanceof ObjectNode object) {
            return new JsonSlot.Member(object, token);
        }
        if (node instanceof ArrayNode array) {
            int index = JsonPointer.index(token, array.size());
            return index < 0 ? null : new JsonSlot.Element(array, index);
        }
        return null;
    }

    /** A location in a JSON tree, with or without a value. */
    sealed interface JsonSlot {
        @Nullable
        JsonNode get();

        void set(JsonNode value);

        /** Removes and returns the value; null if absent. */
        @Nullable
        JsonNode take();

        /** The whole body. */
        record Root(AdaptedMessage message) implements JsonSlot {
            @Override
            public @Nullable JsonNode get() {
                return message.body();
            }

            @Override
            public void set(JsonNode value) {
                message.replace(value);
            }

            @Override
            public @Nullable JsonNode take() {
                JsonNode was = message.body();
                if (was != null) {
                    message.empty();
                }
                return was;
            }
        }

        /** An object member, which may be absent. */
        record Member(ObjectNode object, String name) implements JsonSlot {
            @Override
            public @Nullable JsonNode get() {
                return object.get(name);
            }

            @Override
            public void set(JsonNode value) {
                object.set(name, value);
            }

            @Override
            public @Nullable JsonNode take() {
                return object.remove(name);
            }
        }

        /** An existing array element. */
        record Element(ArrayNode array, int index) implements JsonSlot {
            @Override
            public @Nullable JsonNode get() {
                return array.get(index);
            }

            @Override
            public void set(JsonNode value) {
                if (index < array.size()) {
                    array.set(index, value);
                } else {
                    array.add(value);
                }
            }

            @Override
            public @Nullable JsonNode take() {
                return array.remove(index);
            }
        }
    }
}
