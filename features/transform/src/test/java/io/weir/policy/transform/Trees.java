package io.weir.policy.transform;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.transform.format.BodyFault;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Trees as bodies are read into. */
final class Trees {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private Trees() {}

    static JsonNode of(String json) {
        try {
            return MAPPER.readTree(json);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(json, e);
        }
    }

    /** The body after a step. A step that reports no change must have made none. */
    static JsonNode edited(EditSteps.TreeEdit step, String body) throws BodyFault {
        JsonNode tree = of(body);
        JsonNode edited = step.edit(tree);
        if (edited == null) {
            assertThat(tree).isEqualTo(of(body));
        }
        return edited == null ? tree : edited;
    }
}
