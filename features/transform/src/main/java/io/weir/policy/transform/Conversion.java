package io.weir.policy.transform;

import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.RecordSplitter;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import java.util.Optional;
import java.util.function.Supplier;

/** Converts a body between formats. Pure apart from its edits; runs on a loop or a worker. */
interface Conversion {
    /** Takes about 200 µs on the loop; larger bodies go to a worker. */
    int SMALL = 8 * 1024;

    /** The largest body converted on the loop; -1 always uses a worker. */
    default int maxOnLoop() {
        return SMALL;
    }

    /**
     * @param status the response status; 0 for a request
     * @throws BodyFault if decoding, editing or encoding fails
     */
    Converted convert(byte[] body, int status) throws BodyFault;

    /** The content type of a successful conversion. */
    String contentType();

    /** Whether it converts an empty body, which otherwise stays empty. */
    default boolean acceptsEmptyBody() {
        return false;
    }

    /** The streaming mode; empty if the whole body is needed. */
    default Optional<Streaming> streaming() {
        return Optional.empty();
    }

    /**
     * @param pieces how the body is split
     * @param reader creates the item reader for one body
     * @param toLines writes JSON lines instead of an array
     */
    record Streaming(RecordSplitter.Form pieces, Supplier<ItemReader> reader, boolean toLines) {}

    /** @param status the resulting response status */
    record Converted(int status, String contentType, byte[] body) {}
}
