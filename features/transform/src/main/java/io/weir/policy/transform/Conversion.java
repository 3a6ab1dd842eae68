package io.weir.policy.transform;

import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.RecordSplitter;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts a body between formats. Pure apart from its edits; runs on a loop or a worker. */
interface Conversion {
    /** Takes about 200 µs on the loop; larger bodies go to a worker. */
    int SMALL = 8 * 1024;

    /**
     * @param status the response status; 0 for a request
     * @param onLoop projections get only a small budget
     * @throws BodyFault if decoding, editing or encoding fails
     */
    Converted convert(byte[] body, int status, boolean onLoop) throws BodyFault;

    List<BodyEdit> edits();

    /** Null if it is too much work for a loop. A worker then starts again. */
    default @Nullable Converted tryOnLoop(byte[] body, int status) throws BodyFault {
        if (body.length > SMALL) {
            return null;
        }
        for (BodyEdit edit : edits()) {
            if (edit.needsWorker()) {
                return null;
            }
        }
        try {
            return convert(body, status, true);
        } catch (BodyFault e) {
            if (EditSteps.EditFaults.isTooCostly(e)) {
                return null;
            }
            throw e;
        }
    }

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
    record Converted(int status, String contentType, byte[] body) {
        /** The message passes with its own bytes and headers. */
        static final Converted UNCHANGED = new Converted(0, "", new byte[0]);

        boolean isUnchanged() {
            return contentType.isEmpty();
        }
    }
}
