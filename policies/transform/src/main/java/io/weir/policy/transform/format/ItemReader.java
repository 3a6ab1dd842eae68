package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Reads a body whose items can be read one by one, from the pieces that {@link Records} cuts. One body's; not thread-safe. */
public interface ItemReader {
    /** What a piece has, maybe nothing. */
    List<JsonNode> read(byte[] piece) throws BodyFault;

    /** No more comes. */
    default void end() throws BodyFault {}
}
