package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.config.json.JsonLimits;
import io.weir.config.json.JsonText;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.Problem.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a JSON body against limits and an optional schema.
 *
 * @param schema null accepts any JSON
 */
record JsonCheck(JsonLimits limits, @Nullable BodySchema schema) implements BodyCheck {
    @Override
    public @Nullable Problem check(byte[] body, long mostSteps) {
        BodySchema wanted = schema;
        JsonText.Result read = JsonText.read(body, limits, wanted != null);
        JsonNode tree = read.tree();
        if (wanted == null || tree == null) {
            return read.refused();
        }
        return hold(tree, wanted, mostSteps);
    }

    /** Null if the value is valid. */
    static @Nullable Problem hold(JsonNode tree, BodySchema schema, long mostSteps) {
        List<Fault> faults = schema.check(tree, mostSteps);
        if (faults == null) {
            return Refusals.TOO_COSTLY;
        }
        return faults.isEmpty() ? null : Refusals.BAD_BODY.withErrors(faults);
    }
}
