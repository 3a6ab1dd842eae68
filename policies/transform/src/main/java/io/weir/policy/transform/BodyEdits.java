package io.weir.policy.transform;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.format.BodyFault;
import org.jspecify.annotations.Nullable;

/** Supplies the edits applied between decoding and encoding. Thread-safe. */
public interface BodyEdits {
    /** The request body edit, or null. Called on the loop before the body is read. */
    @Nullable
    BodyEdit request(FilterContext exchange);

    /** The response body edit, or null. Called on the loop before forwarding. */
    @Nullable
    BodyEdit response(FilterContext exchange);

    /** Edits one body. May run on a worker, so it must not access the exchange. */
    interface BodyEdit {
        /**
         * @param tree may be changed; see {@link io.weir.policy.transform.format.Codec} for the node types in it and in the result
         * @param status of the response; 0 for a request
         * @throws BodyFault when it cannot be done
         */
        JsonNode edit(JsonNode tree, int status) throws BodyFault;

        /** Whether it may take superlinear time and must run on a worker even for small bodies. */
        default boolean isExpensive() {
            return false;
        }
    }
}
