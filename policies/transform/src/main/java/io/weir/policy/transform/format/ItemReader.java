package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Parses items from the pieces that {@link Records} produces. One per body; not thread-safe. */
public interface ItemReader {
    /** The items in a piece; may be empty. */
    List<JsonNode> read(byte[] piece) throws BodyFault;

    /** Signals the end of the input. */
    default void end() throws BodyFault {}
}
