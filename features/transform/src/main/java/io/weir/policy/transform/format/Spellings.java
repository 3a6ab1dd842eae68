package io.weir.policy.transform.format;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.StringNode;

/**
 * How the names and scalars of one body were written. They are found again by identity, so that they keep their spelling wherever a step
 * moves them, and an equal text from a step does not get it. Single use.
 */
final class Spellings {
    private final IdentityHashMap<Object, String> byIdentity = new IdentityHashMap<>();

    /**
     * By member and value, for scalars without an identity: booleans, null, and the empty texts and computed numbers of a projection. Empty
     * if the member has several spellings of the value.
     */
    private final Map<String, Map<String, Optional<String>>> byValue = new HashMap<>();

    /** Returns the instance that the tree must have. */
    String add(String text, String spelling) {
        String own = new String(text.toCharArray());
        byIdentity.put(own, spelling);
        return own;
    }

    /**
     * Returns the node that the tree must have.
     *
     * @param member the name of the nearest member around the value
     */
    JsonNode add(String member, JsonNode value, String spelling) {
        if (mayLoseIdentity(value)) {
            byValue.computeIfAbsent(member, _ -> new HashMap<>())
                    .merge(
                            key(value),
                            Optional.of(spelling),
                            (one, other) -> one.equals(other) ? one : Optional.empty());
        }
        if (value.isString()) {
            return new StringNode(add(value.stringValue(), spelling));
        } else if (!value.isNumber()) {
            return value;
        }
        // Jackson shares the nodes of small numbers.
        JsonNode own = value.isInt()
                ? new IntNode(value.intValue())
                : value.isBigDecimal() ? new DecimalNode(value.decimalValue()) : value;
        byIdentity.put(own, spelling);
        return own;
    }

    /** Null if the text is not from the body. */
    @Nullable
    String of(String text) {
        return byIdentity.get(text);
    }

    /** Null if the value is not from the body. */
    @Nullable
    String of(String member, JsonNode value) {
        String known = byIdentity.get(value.isString() ? value.stringValue() : value);
        Map<String, Optional<String>> values = known == null && mayLoseIdentity(value) ? byValue.get(member) : null;
        return values == null
                ? known
                : values.getOrDefault(key(value), Optional.empty()).orElse(null);
    }

    private static boolean mayLoseIdentity(JsonNode value) {
        return value.isValueNode() && (!value.isString() || value.stringValue().isEmpty());
    }

    private static String key(JsonNode value) {
        return value.isNumber() ? value.decimalValue().stripTrailingZeros().toString() : value.asString("null");
    }
}
