package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;

/** Transforms the upstream response of one attempt; see {@code ClientResponse.translate}. */
public interface ResponseTranslation extends BodyTranslation<ResponseTranslation.Response> {
    /**
     * Receives the head. Responses to HEAD, 204 and 304 then end without data, and any body output is dropped.
     *
     * @param head valid only during the call
     */
    void onHead(ParsedResponse head, Response to);

    /** The translated response, starting with its head. */
    interface Response extends Body {
        /**
         * Call once, before anything else.
         *
         * @param lines CRLF-terminated header lines, with {@code Content-Length} if known
         */
        void head(int status, byte[] lines);

        /**
         * Call instead of {@link #head} to pass the whole body and trailers through unchanged. The translation then
         * receives only {@link ResponseTranslation#onClose}. Free if every stage of a chain does this on receiving the
         * head.
         */
        void passThrough(int status, byte[] lines);

        /** The same for the head that the translation has just received, without a change. */
        default void passThrough(ParsedResponse head) {
            passThrough(head.status(), ResponseHeaderLines.of(head).bytes());
        }
    }
}
