package io.weir.policy.api;

import io.weir.protocol.http.Problem;

/**
 * Turns the body of a request into another, on its way to the endpoint. One for the exchange, whatever attempts there are; see
 * {@link FilterContext#translateBody}. Trailers of the client are not told.
 */
public interface RequestTranslation extends BodyTranslation<RequestTranslation.Request> {
    /** What is made of the body. */
    interface Request extends Body {
        /**
         * In place of {@link #end}: the client is told what is wrong, unless its answer has begun. An endpoint that has part of the
         * body already will not take it for all.
         */
        void refuse(Problem problem);
    }
}
