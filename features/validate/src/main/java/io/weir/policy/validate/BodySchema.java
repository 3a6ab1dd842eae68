package io.weir.policy.validate;

import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import io.weir.config.json.BoundedJsonParser.JsonLevel;
import io.weir.config.json.JsonLimits;
import io.weir.protocol.http.Problem.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A compiled schema. Thread-safe. */
final class BodySchema {
    /** Limit on errors reported to the client. */
    static final int MAX_FAULTS = 16;

    private final Schema schema;
    private final TokenRule rule;

    BodySchema(Schema schema, TokenRule rule) {
        this.schema = schema;
        this.rule = rule;
    }

    /** True only if the body is within the limits and passes {@link #check}. False decides nothing. */
    boolean isPlainlyValid(byte[] body, JsonLimits limits, long maxSteps) {
        return TokenCheck.passes(body, rule, limits, maxSteps);
    }

    /** The validation errors, empty if valid; null if the step budget runs out. */
    @Nullable
    List<Fault> check(JsonNode value, long maxSteps) {
        ValidationBudget steps = new ValidationBudget(maxSteps, MAX_FAULTS);
        boolean ended = steps.run(() -> schema.validate(steps, value));
        return ended
                ? steps.found().stream()
                        .map(SchemaFaults::of)
                        .distinct()
                        .limit(MAX_FAULTS)
                        .toList()
                : null;
    }

    /** Formats validation errors. They quote the schema, never the body. */
    static final class SchemaFaults {
        private static final int MAX_LENGTH = 100;

        private SchemaFaults() {}

        static Fault of(Error error) {
            String keyword = String.valueOf(error.getKeyword());
            String pointer = error.getInstanceLocation().toString();
            String property = error.getProperty();
            return switch (keyword) {
                case "required", "dependentRequired" -> fault(pointer, "lacks the member " + quoted(property));
                case "additionalProperties", "unevaluatedProperties" -> extra(pointer, property);
                case "items", "unevaluatedItems" -> fault(item(pointer, error.getIndex()), "is not expected");
                case "false" -> fault(pointer, "is not expected");
                default -> fault(pointer, "violates " + keyword + rule(error.getSchemaNode()));
            };
        }

        private static Fault extra(String pointer, @Nullable String property) {
            return fault(property == null ? pointer : Pointers.child(pointer, property), "is not expected");
        }

        private static String item(String pointer, @Nullable Integer index) {
            return index == null ? pointer : Pointers.child(pointer, index);
        }

        private static Fault fault(String pointer, String detail) {
            return Fault.at(JsonLevel.shortened(pointer), detail);
        }

        /** The name of a required member. */
        private static String quoted(@Nullable String property) {
            return property == null ? "that is required" : "\"" + property + "\"";
        }

        /** The keyword's value, if it is a short scalar or list. */
        private static String rule(@Nullable JsonNode value) {
            if (value == null || value.isObject()) {
                return "";
            }
            for (JsonNode item : value) {
                if (item.isContainer()) {
                    return "";
                }
            }
            String text = value.toString();
            return text.length() > MAX_LENGTH ? "" : " " + text;
        }
    }
}
