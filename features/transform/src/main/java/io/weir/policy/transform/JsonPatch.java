package io.weir.policy.transform;

import io.weir.config.json.JsonPointer;
import io.weir.policy.transform.EditSteps.EditFaults;
import io.weir.policy.transform.EditSteps.TreeEdit;
import io.weir.policy.transform.EditSteps.TreeSize;
import io.weir.policy.transform.Transform.BodySteps.Op;
import io.weir.policy.transform.format.BodyFault;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** An atomic JSON Patch (RFC 6902). Copied values count against the size limit, which bounds repeated copying. */
final class JsonPatch implements TreeEdit {
    /** @param value bound for one exchange; null if the operation has none */
    record Operation(
            Op op,
            JsonPointer path,
            @Nullable JsonPointer from,
            @Nullable JsonNode value) {}

    private final List<Operation> operations;
    private final boolean skipped;
    private final long max;
    private final int deepest;

    /**
     * @param skipped whether a failed patch leaves the body unchanged
     * @param max the approximate limit on copied characters
     */
    JsonPatch(List<Operation> operations, boolean skipped, long max, int deepest) {
        this.operations = List.copyOf(operations);
        this.skipped = skipped;
        this.max = max;
        this.deepest = deepest;
    }

    @Override
    public @Nullable JsonNode edit(JsonNode tree) throws BodyFault {
        try {
            JsonNode patched = apply(skipped ? tree.deepCopy() : tree);
            for (Operation operation : operations) {
                if (operation.op != Op.TEST) {
                    return patched;
                }
            }
        } catch (BodyFault cannotBeDone) {
            if (!skipped) {
                throw cannotBeDone;
            }
        }
        return null;
    }

    @Override
    public TreeEdit inRoot(String root) {
        for (Operation operation : operations) {
            if (reaches(operation.path, root) || operation.from != null && reaches(operation.from, root)) {
                return this;
            }
        }
        return tree -> {
            ObjectNode document = (ObjectNode) tree;
            JsonNode content = document.get(root);
            JsonNode patched = edit(content.isObject() ? content : document.objectNode());
            return patched == null ? null : document.set(root, patched);
        };
    }

    private static boolean reaches(JsonPointer pointer, String root) {
        return pointer.isRoot() || pointer.startsWith(root);
    }

    private JsonNode apply(JsonNode tree) throws BodyFault {
        JsonNode root = tree;
        long left = max;
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            JsonNode value = operation.value;
            JsonPointer from = operation.from;
            if (from != null) {
                value = from.find(root);
                if (value == null) {
                    throw EditFaults.ofPatch(i, "there is nothing at from");
                }
            }
            if (from != null && operation.op == Op.COPY && value != null) {
                left = TreeSize.check(value, left, deepest);
            }
            root = apply(root, operation, i, value);
        }
        return root;
    }

    private static JsonNode apply(JsonNode root, Operation operation, int index, @Nullable JsonNode value)
            throws BodyFault {
        JsonPointer path = operation.path;
        switch (operation.op) {
            case REMOVE -> remove(root, path, index);
            case TEST -> {
                JsonNode found = path.find(root);
                if (found == null || value == null || !isSame(found, value)) {
                    throw EditFaults.ofPatch(index, "the test fails");
                }
            }
            case MOVE -> {
                JsonNode moved = present(value, index);
                JsonPointer from = operation.from;
                if (from != null && !from.isRoot()) {
                    remove(root, from, index);
                }
                return add(root, path, moved, index);
            }
            case REPLACE -> {
                if (path.find(root) == null) {
                    throw EditFaults.ofPatch(index, "there is nothing to replace");
                }
                return replace(root, path, present(value, index).deepCopy());
            }
            case ADD, COPY -> {
                return add(root, path, present(value, index).deepCopy(), index);
            }
        }
        return root;
    }

    private static JsonNode present(@Nullable JsonNode value, int index) throws BodyFault {
        if (value == null) {
            throw EditFaults.ofPatch(index, "there is no value");
        }
        return value;
    }

    private static JsonNode add(JsonNode root, JsonPointer path, JsonNode value, int index) throws BodyFault {
        if (path.isRoot()) {
            return value;
        }
        JsonNode holder = path.parent(root);
        if (holder instanceof ObjectNode object) {
            object.set(path.last(), value);
        } else if (holder instanceof ArrayNode array) {
            int at = path.last().equals("-") ? array.size() : JsonPointer.index(path.last(), array.size() + 1);
            if (at < 0) {
                throw EditFaults.ofPatch(index, "the array index is invalid");
            }
            array.insert(at, value);
        } else {
            throw EditFaults.ofPatch(index, "the parent of the target does not exist");
        }
        return root;
    }

    /** The target must exist. */
    private static JsonNode replace(JsonNode root, JsonPointer path, JsonNode value) {
        if (path.isRoot()) {
            return value;
        }
        JsonNode holder = path.parent(root);
        if (holder instanceof ObjectNode object) {
            object.set(path.last(), value);
        } else if (holder instanceof ArrayNode array) {
            array.set(JsonPointer.index(path.last(), array.size()), value);
        }
        return root;
    }

    private static void remove(JsonNode root, JsonPointer path, int index) throws BodyFault {
        JsonNode holder = path.isRoot() ? null : path.parent(root);
        if (holder instanceof ObjectNode object && object.has(path.last())) {
            object.remove(path.last());
            return;
        }
        if (holder instanceof ArrayNode array && JsonPointer.index(path.last(), array.size()) >= 0) {
            array.remove(JsonPointer.index(path.last(), array.size()));
            return;
        }
        throw EditFaults.ofPatch(index, "there is nothing to remove");
    }

    /** RFC 6902 §4.6: numbers by value, objects whatever the order. */
    private static boolean isSame(JsonNode one, JsonNode other) {
        if (one.getNodeType() != other.getNodeType() || one.size() != other.size()) {
            return false;
        }
        if (one instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                JsonNode same = other.get(entry.getKey());
                if (same == null || !isSame(entry.getValue(), same)) {
                    return false;
                }
            }
            return true;
        }
        if (one instanceof ArrayNode) {
            for (int i = 0; i < one.size(); i++) {
                if (!isSame(one.get(i), other.get(i))) {
                    return false;
                }
            }
            return true;
        }
        return one.isNumber() ? one.decimalValue().compareTo(other.decimalValue()) == 0 : one.equals(other);
    }
}
