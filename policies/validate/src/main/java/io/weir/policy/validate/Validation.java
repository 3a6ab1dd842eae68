package io.weir.policy.validate;

import io.weir.config.json.JsonLimits;
import io.weir.config.model.JsonSource;
import io.weir.config.model.Policy;
import java.util.List;
import java.util.Optional;

/**
 * Refuses requests that are not what they should be.
 *
 * @param bodyBytes longer bodies are refused
 * @param json what JSON may be, whatever it says
 * @param contract what it must say; empty: nothing
 */
public record Validation(String name, int bodyBytes, JsonLimits json, Optional<Contract> contract) implements Policy {
    public static final int BODY_BYTES = 1024 * 1024;

    /** What requests are held against. */
    public sealed interface Contract {}

    /**
     * A JSON Schema (2020-12) of bodies.
     *
     * @param required requests whose method has a body by its nature (POST, PUT, PATCH) need one
     * @param formats whether the keyword "format" is a rule
     */
    public record Schema(JsonSource source, boolean required, boolean formats) implements Contract {}

    /**
     * An OpenAPI description (3.0, 3.1) of paths, parameters and bodies.
     *
     * @param basePath what precedes its paths; empty: what its {@code servers} say
     * @param unchecked media types whose bodies pass although the description says more of them than can be checked
     * @param formats whether the keyword "format" is a rule
     */
    public record OpenApi(JsonSource source, Optional<String> basePath, List<String> unchecked, boolean formats)
            implements Contract {
        public OpenApi {
            unchecked = List.copyOf(unchecked);
        }
    }
}
