package io.weir.policy.api;

import io.weir.protocol.http.Problem;

/**
 * Transforms a request body. One per exchange, across all attempts; see {@code RequestBody.translate}. Client
 * trailers are not passed to it.
 */
public interface RequestTranslation extends BodyTranslation<RequestTranslation.Request> {
    /** The translated body. */
    interface Request extends Body {
        /**
         * Call instead of {@link #end} to fail. The client gets the problem unless its response has started. An
         * endpoint cannot mistake the partial body for a complete one.
         */
        void reject(Problem problem);
    }
}
