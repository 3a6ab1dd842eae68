package io.weir.policy.transform;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.policy.transform.format.BodyFault;

/** Edits one body. May run on a worker, so it must not access the exchange. */
public interface BodyEdit {
    /**
     * @param tree may be changed; see {@link io.weir.policy.transform.format.Codec} for what is in it, and may be in what is answered
     * @param status of the answer whose body it is; 0: it is a request's
     * @throws BodyFault when it cannot be done
     */
    JsonNode edit(JsonNode tree, int status) throws BodyFault;

    /** Whether it may take superlinear time and must run on a worker even for small bodies. */
    default boolean takesLong() {
        return false;
    }
}
