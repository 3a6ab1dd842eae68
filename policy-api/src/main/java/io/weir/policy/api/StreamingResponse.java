package io.weir.policy.api;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/**
 * A response of known length that may still be arriving. Sent like a {@link ServedResponse} as data arrives, to any
 * number of readers.
 *
 * @param head from the status line to the empty line, with {@code Content-Length}; shared
 */
public record StreamingResponse(byte[] head, Body body) {
    /** Thread-safe. */
    public interface Body {
        /** The final length in bytes. */
        long length();

        /** Up to {@code max} received bytes from {@code position}; may be empty. Shared; must not be modified. */
        ByteBuffer from(long position, int max);

        /** Whether the transfer was aborted. */
        boolean isAborted();

        /** Tries to resume an aborted body using the reader's request. If true, the reader can {@link #await} more data. */
        default boolean tryResume(FilterContext reader) {
            return false;
        }

        /** Registers a reader. Received data is retained and accounted for until every reader calls {@link #leave}. */
        void enter();

        void leave();

        /**
         * Runs {@code then} once on {@code loop}, when data at {@code position} arrives or the body is aborted; never
         * within this call.
         */
        void await(long position, Executor loop, Runnable then);
    }
}
