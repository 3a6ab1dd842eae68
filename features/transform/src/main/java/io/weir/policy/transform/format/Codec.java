package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;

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
}
