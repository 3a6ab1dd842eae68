package io.weir.config.parse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Set;
import java.util.TreeSet;

/** Every field of {@link ConfigurationSchema} by its present name, as paths such as {@code upstreams[].timeouts.connect}. */
public final class KnownFields {
    private final Set<String> found = new TreeSet<>();

    private KnownFields() {}

    public static Set<String> all() throws JsonProcessingException {
        KnownFields fields = new KnownFields();
        fields.visit("", new ObjectMapper().readTree(ConfigurationSchema.text()));
        return fields.found;
    }

    private void visit(String path, JsonNode schema) {
        schema.path("properties").properties().forEach(property -> {
            if (!property.getValue().path("description").asText().startsWith("Renamed to")) {
                String name = path.isEmpty() ? property.getKey() : path + "." + property.getKey();
                found.add(name);
                visit(name, property.getValue());
            }
        });
        if (schema.has("items")) {
            visit(path + "[]", schema.path("items"));
        }
    }
}
