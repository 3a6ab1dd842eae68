package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;

/** Observes the upstream response and may replace it ({@code ClientResponse.serve}). One per exchange; confined to its loop. */
public interface ResponseObserver {
    /**
     * Receives the head before it is sent; headers may still be added.
     *
     * @param head valid only during the call
     * @return true to send the response given to {@code ClientResponse.serve} instead, which ends observation of this
     *     one
     */
    boolean onHead(ParsedResponse head, FilterContext exchange);

    /**
     * Receives the head as the backend has sent it, if policies may change it before {@link #onHead}. Called for each attempt.
     *
     * @param head valid only during the call
     */
    default void onUntranslatedHead(ParsedResponse head) {}

    /** Receives unframed body data; the callee owns the array. */
    void onData(byte[] data);

    /** The response is complete. */
    void onEnd();

    /** Like {@link #onHead}, for a gateway error when there is no upstream response. */
    boolean onProblem(int status, FilterContext exchange);

    /** Called once when the exchange ends, with any outcome. */
    void onClose();

    /** Whether the rest of the response is needed even if the client is slow or gone. */
    boolean needsRest();
}
