package io.weir.policy.validate;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.policy.validate.BodyCheckRunner.BodyCheck;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.Problem.Fault;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.MediaType;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Validates JSON bodies against limits or a schema. */
final class JsonValidationFilter implements Filter {
    private static final int USUAL_WITH_BODY = Method.POST.bit() | Method.PUT.bit() | Method.PATCH.bit();

    private final BodyCheck check;
    private final BodyCheckRunner checks;
    private final boolean required;

    /** @param required POST, PUT and PATCH need a body */
    JsonValidationFilter(BodyCheck check, BodyCheckRunner checks, boolean required) {
        this.check = check;
        this.checks = checks;
        this.required = required;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        boolean needed = required && (head.method().bit() & USUAL_WITH_BODY) != 0;
        if (exchange.body().length() == 0) {
            return BodyCheckRunner.withoutBody(exchange, needed);
        }
        if (ContentEncoding.isCoded(exchange)) {
            return BodyCheckRunner.unreadable(
                    exchange, needed, ValidationProblems.ENCODED, "Accept-Encoding", "identity");
        }
        MediaType type = MediaType.of(head);
        if (type == null || !type.isJson()) {
            return BodyCheckRunner.unreadable(
                    exchange, needed, ValidationProblems.WRONG_TYPE, "Accept", "application/json");
        }
        return checks.check(exchange, check.inCharsetOf(type), needed);
    }

    /**
     * Checks a JSON body against limits and an optional schema.
     *
     * @param schema null accepts any JSON
     */
    record JsonCheck(JsonLimits limits, @Nullable BodySchema schema) implements BodyCheck {
        @Override
        public @Nullable Problem check(byte[] body, long maxSteps) {
            BodySchema wanted = schema;
            if (wanted != null && wanted.isPlainlyValid(body, limits, maxSteps)) {
                return null;
            }
            BoundedJsonParser.Result read = BoundedJsonParser.read(body, limits, wanted != null);
            JsonNode tree = read.tree();
            if (wanted == null || tree == null) {
                return read.refused();
            }
            return validate(tree, wanted, maxSteps);
        }

        /** Null if the value is valid. */
        static @Nullable Problem validate(JsonNode tree, BodySchema schema, long maxSteps) {
            List<Fault> faults = schema.check(tree, maxSteps);
            if (faults == null) {
                return ValidationProblems.TOO_COSTLY;
            }
            return faults.isEmpty() ? null : ValidationProblems.BAD_BODY.withErrors(faults);
        }
    }
}
