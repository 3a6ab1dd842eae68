package io.weir.policy.validate;

import io.weir.config.json.JsonLimits;
import io.weir.config.model.JsonSource;
import io.weir.config.model.Policy;
import java.util.List;
import java.util.Optional;

/**
 * Rejects invalid requests.
 *
 * @param bodyBytes larger bodies are rejected
 * @param json structural limits on JSON bodies
 * @param contract the schema or API description to enforce, if any
 */
public record Validation(String name, int bodyBytes, JsonLimits json, Optional<Contract> contract) implements Policy {
    public static final int BODY_BYTES = 1024 * 1024;

    @Override
    public Optional<ApiDescription> apiDescription() {
        return contract.orElse(null) instanceof OpenApi api
                ? Optional.of(new ApiDescription(api.source(), api.basePath()))
                : Optional.empty();
    }

    /** The specification that requests are validated against. */
    public sealed interface Contract {}

    /**
     * A JSON Schema (2020-12) for bodies.
     *
     * @param required whether POST, PUT and PATCH must have a body
     * @param formats whether the "format" keyword is enforced
     */
    public record Schema(JsonSource source, boolean required, boolean formats) implements Contract {}

    /**
     * An OpenAPI description (or Swagger 2.0) of paths, parameters and bodies.
     *
     * @param basePath the prefix of its paths; empty takes it from {@code servers}
     * @param unchecked media types that pass without a check, and places of the description that need not be checkable
     * @param formats whether the "format" keyword is enforced
     */
    public record OpenApi(JsonSource source, Optional<String> basePath, List<String> unchecked, boolean formats)
            implements Contract {
        public OpenApi {
            unchecked = List.copyOf(unchecked);
        }
    }
}
