package io.weir.policy.api;

import java.util.concurrent.Executor;

/**
 * A streaming transformation of a response ({@link ResponseTranslation}) or request ({@link RequestTranslation}) body.
 * Confined to its exchange's loop. In a chain, each one's output is the next one's input. After {@link Body#end} or
 * {@link Body#abort} it receives only {@link #onClose}.
 *
 * <p>Input arrives only as fast as output is consumed. So emit output promptly, and large output in pieces: see {@link
 * #processMore}.
 *
 * @param <T> the output sink
 */
public interface BodyTranslation<T extends BodyTranslation.Body> {
    /** Receives unframed body data; the callee owns the array. */
    void onData(byte[] data, T to);

    /** The body is complete. {@code trailers} has zero or more CRLF-terminated lines. */
    void onEnd(byte[] trailers, T to);

    /**
     * Does one slice of pending work: at most about 200 µs and 64 KiB of output. Called after each input until it
     * returns false; no new input arrives meanwhile.
     *
     * @return whether more work may remain
     */
    default boolean processMore(T to) {
        return false;
    }

    /** Releases resources. Called once, with any outcome. */
    default void onClose() {}

    /** Prepared output, computed on the loop or a worker and sent on the loop. */
    interface Deferred<B> {
        void send(B to);
    }

    /** The output: data, then the end. Output may be deferred. */
    interface Body {
        /** Emits data; the callee owns the array. */
        void body(byte[] bytes);

        /** Ends the output, regardless of remaining input. */
        default void end() {
            end(new byte[0]);
        }

        /** Ends the output with CRLF-terminated trailer lines. */
        void end(byte[] trailers);

        /**
         * Suspends the translation. Call it within a callback, emit nothing more there, and submit exactly one task,
         * from any thread. No input arrives until the task runs on the exchange's loop. It is skipped if the result is
         * no longer needed.
         */
        Executor suspend();

        /** Aborts the body in a way that the recipient can detect. */
        void abort();
    }
}
