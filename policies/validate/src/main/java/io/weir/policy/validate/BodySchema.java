package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import io.weir.protocol.http.Problem.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A compiled schema. Thread-safe. */
final class BodySchema {
    /** Limit on errors reported to the client. */
    static final int MAX_FAULTS = 16;

    private final Schema schema;

    BodySchema(Schema schema) {
        this.schema = schema;
    }

    /** The validation errors, empty if valid; null if the step budget runs out. */
    @Nullable
    List<Fault> check(JsonNode value, long mostSteps) {
        Steps steps = new Steps(mostSteps, MAX_FAULTS);
        boolean ended = steps.take(() -> schema.validate(steps, value));
        return ended
                ? steps.found().stream()
                        .map(SchemaFaults::of)
                        .distinct()
                        .limit(MAX_FAULTS)
                        .toList()
                : null;
    }
}
