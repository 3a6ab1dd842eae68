package io.weir.policy.api;

import java.util.concurrent.Executor;

/**
 * Turns a body into another as it comes: an answer's ({@link AnswerTranslation}) or a request's ({@link RequestTranslation}).
 * Only on its exchange's loop. Several make a chain: what one says is what the next is told. Whatever it says with {@link
 * Body#end} or {@link Body#cut}, it is told no more afterwards but {@link #onOver}.
 *
 * <p>What it is told comes only as fast as what it says is taken. So it should say what it makes of data at once, and much of
 * it in pieces: see {@link #goesOn}.
 *
 * @param <T> to whom it says what it makes
 */
public interface BodyTranslation<T extends BodyTranslation.Body> {
    /** More of the body, without its framing; the array is the callee's own. */
    void onData(byte[] data, T to);

    /** The body is complete; lines of trailers, each with CR LF, perhaps none. */
    void onEnd(byte[] trailers, T to);

    /**
     * Goes on with what it was told before, a piece: what takes less than some 200 µs, and says less than some 64 KiB. Asked
     * after each of the calls above, until it answers that there is no more to do; told nothing else meanwhile.
     *
     * @return whether it may have more to do or say, so that this is to be called again
     */
    default boolean goesOn(T to) {
        return false;
    }

    /** Nothing more comes, whatever became of the body: gives back what it holds. Once. */
    default void onOver() {}

    /** What is made of the body, in this order; nothing of it need be said at once. */
    interface Body {
        /** More of it; the array is the callee's own. */
        void body(byte[] bytes);

        /** It is complete, whatever still comes. */
        default void end() {
            end(new byte[0]);
        }

        /** The same with lines of trailers, each with CR LF. */
        void end(byte[] trailers);

        /**
         * Within a call of the translation: nothing more is said within it, but by what is run with this, once. Until then the
         * translation is told nothing. It is run on the exchange's loop, and not at all when nobody waits any more. May be used
         * from any thread.
         */
        Executor later();

        /** It cannot be completed, and whom it is for is to notice. */
        void cut();
    }
}
