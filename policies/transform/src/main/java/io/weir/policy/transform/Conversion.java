package io.weir.policy.transform;

import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.ItemReader;
import io.weir.policy.transform.format.Records;
import java.util.Optional;
import java.util.function.Supplier;

/** A body's way from what one side says to what the other understands. Pure but for its edits; on a loop or a worker. */
interface Conversion {
    /** On a loop everybody else waits meanwhile: such a body takes some 200 µs. */
    int SMALL = 8 * 1024;

    /** Bodies up to this length are work for a loop; -1: none is. */
    default int mostOnLoop() {
        return SMALL;
    }

    /**
     * @param status of the answer; 0: it is a request
     * @throws BodyFault when it cannot be read, changed or written
     */
    Converted convert(byte[] body, int status) throws BodyFault;

    /** Of what is made of bodies that are in order. */
    String contentType();

    /** Whether it makes something of an empty body; otherwise that stays empty. */
    default boolean takesNothing() {
        return false;
    }

    /** How it can be done piece by piece; empty: all of the body is needed. */
    default Optional<Streaming> streaming() {
        return Optional.empty();
    }

    /**
     * @param pieces what the body is cut into
     * @param reader of one body's pieces
     * @param toLines what they have becomes lines of JSON, otherwise items of an array
     */
    record Streaming(Records.Form pieces, Supplier<ItemReader> reader, boolean toLines) {}

    /** @param status the answer's, as it is now */
    record Converted(int status, String contentType, byte[] body) {}
}
