package io.weir.policy.transform;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.policy.transform.format.BodyFault;

/** One step, bound to its exchange's values. Runs on a loop or a worker and may be reused for retries. */
interface TreeEdit {
    /**
     * @param tree may be modified
     * @throws BodyFault if the edit fails
     */
    JsonNode edit(JsonNode tree) throws BodyFault;
}
