package io.weir.policy.api;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The body of a request. It is streamed to the backend unless a filter collects it. */
public interface RequestBody {
    /**
     * In bytes, after {@link #replace}; 0 without a body, -1 if not known yet. A body of unknown length may turn out to be empty, so
     * reject a request for its body with {@link FilterContext#ifBody}.
     */
    long length();

    /** Lowers the size limit. A larger body gets 413. */
    void limit(long maxBytes);

    /**
     * Reads the whole body into memory.
     *
     * @param then runs on the event loop when the body is complete, if {@code WAIT} was returned and the request has not ended
     * @return {@code CONTINUE} if {@link #bytes} has it now, {@code RESPONDED} (413) if it is too large, otherwise {@code WAIT}
     */
    Filter.Outcome collect(int maxBytes, Runnable then);

    /** Null until the body is collected. Must not be modified. */
    byte @Nullable [] bytes();

    /** Replaces a collected body and its {@code Content-Length}. The caller adjusts other headers and leaves the array alone. */
    void replace(byte[] body);

    /**
     * Translates the body as it streams, after earlier translations. A later {@link #collect} gets the result. The caller
     * adjusts headers other than {@code Content-Length}.
     *
     * @param maxBytes limits the input if it has to be collected before it is translated
     */
    void translate(int maxBytes, Supplier<RequestTranslation> translation);
}
