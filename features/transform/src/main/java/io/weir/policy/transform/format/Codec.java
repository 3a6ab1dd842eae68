package io.weir.policy.transform.format;

import tools.jackson.databind.JsonNode;

/**
 * Parses and serializes one format. Trees contain only objects, arrays, strings, booleans, null, {@code IntNode},
 * {@code LongNode} and {@code DecimalNode}. Takes about 20 ns per byte, so large bodies belong on a worker.
 * Thread-safe.
 */
public interface Codec {
    /**
     * @param body not modified
     * @param charset from {@code Content-Type}, in lower case; empty if unspecified
     * @throws BodyFault if the body is invalid
     */
    JsonNode read(byte[] body, String charset) throws BodyFault;

    /** @throws BodyFault if the format cannot represent the tree */
    byte[] write(JsonNode tree) throws BodyFault;

    /** Like {@link #read}, for a body that stays in this format. What the edits leave alone is written as it came. */
    default Editable readEditable(byte[] body, String charset) throws BodyFault {
        return new Editable(read(body, charset), this::write);
    }

    /** @param writer for the edited tree; single use */
    record Editable(JsonNode tree, Writer writer) {}

    /** See {@link Codec#write}. */
    interface Writer {
        byte[] write(JsonNode tree) throws BodyFault;
    }
}
