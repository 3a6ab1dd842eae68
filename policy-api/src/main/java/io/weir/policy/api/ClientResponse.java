package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The response that the client will get. After {@code send} or {@code serve} a filter returns {@link Filter.Outcome#RESPONDED}. */
public interface ClientResponse {
    /** Adds a header to the response, whether it comes from a backend or from the gateway. */
    void addHeader(String name, String value);

    /** As {@link #addHeader}, without allocating. Copies {@code Name: value}, which has no line end. */
    void addLine(byte[] buffer, int start, int end);

    /**
     * Responds without a backend. After {@link FilterContext#deny} this is another format of that problem.
     *
     * @param body may be empty; must not be modified afterwards
     */
    void send(int status, String contentType, byte[] body);

    /** Responds with a stored response. Also allowed in the calls of an {@link ResponseObserver}. */
    void serve(ServedResponse response);

    /** The same with a response that may still be arriving. */
    void serve(StreamingResponse response);

    /** Adds a header with the outcome that {@link FilterContext.Log#cache} has when the response begins, in capitals. */
    void addCacheOutcome(String header);

    /** Sends 102 Processing while the filter waits. */
    void sendProcessing();

    /**
     * Translates the backend's response, with a new translation for each attempt. The one that was added last sees the
     * response first. WebSockets are not translated.
     */
    void translate(Supplier<ResponseTranslation> translation);

    /**
     * Lets the translations added so far read the body without a content coding. A body that is malformed, or larger than
     * {@code maxBytes} when decoded, aborts the response.
     */
    void decode(long maxBytes);

    /** The same only for the responses that are read. All others keep their coding. */
    default void decode(long maxBytes, Predicate<ParsedResponse> isRead) {
        decode(maxBytes);
    }

    /** Observes the response on its way. Returns false if the request has ended already. */
    boolean watch(ResponseObserver watch);
}
