package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;

/** Turns the answer of a backend into another. One attempt's; see {@link FilterContext#translateAnswer}. */
public interface AnswerTranslation extends BodyTranslation<AnswerTranslation.Answer> {
    /**
     * The head. An answer to HEAD, a 204 and a 304 have one, and end without data; what is said of a body then is dropped.
     *
     * @param head valid during the call only
     */
    void onHead(ParsedResponse head, Answer to);

    /** What is made of the answer: first its head. */
    interface Answer extends Body {
        /**
         * Once, before everything else.
         *
         * @param lines of fields, each with CR LF; {@code Content-Length} where the length is known
         */
        void head(int status, byte[] lines);

        /**
         * In place of {@link #head}: what was told of the body, and will be, goes on as it is, with its trailers; the translation
         * is told no more but {@link AnswerTranslation#onOver}. Costs nothing where all of a chain say so to the head.
         */
        void asIs(int status, byte[] lines);
    }
}
