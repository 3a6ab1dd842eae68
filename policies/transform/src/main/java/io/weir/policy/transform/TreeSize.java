package io.weir.policy.transform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.policy.transform.format.BodyFault;
import java.util.Map;

/** Limits the approximate JSON size and the depth of a tree. */
final class TreeSize {
    private final int deepest;
    private long left;

    private TreeSize(long most, int deepest) {
        this.left = most;
        this.deepest = deepest;
    }

    /**
     * @return the remainder of {@code most}
     * @throws BodyFault if a limit is exceeded
     */
    static long check(JsonNode tree, long most, int deepest) throws BodyFault {
        TreeSize size = new TreeSize(most, deepest);
        size.take(tree, 0);
        return size.left;
    }

    private void take(JsonNode node, int depth) throws BodyFault {
        left -= node.isTextual() ? node.textValue().length() + 2L : 2;
        if (left < 0 || depth > deepest) {
            throw EditFaults.tooLarge();
        }
        if (node instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                left -= entry.getKey().length() + 3L;
                take(entry.getValue(), depth + 1);
            }
        } else if (node instanceof ArrayNode array) {
            for (JsonNode item : array) {
                take(item, depth + 1);
            }
        }
    }
}
