package io.weir.node.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.PolicyKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One item of {@code combinations/KIND.yaml} in the test resources, or of {@code routes.yaml}. CONTRIBUTING.md lists its fields.
 *
 * @param kind null if it has no policy
 */
record Example(String name, @Nullable PolicyKind<?> kind, JsonNode fields) {
    static final JsonMapper JSON = new JsonMapper();

    private static final Set<String> FIELDS = Set.of(
            "policy",
            "route",
            "plan",
            "adapted",
            "needs",
            "body",
            "forbidden",
            "forwards",
            "shares-counts",
            "asks-a-server",
            "admits-customer");

    /** Those of all registered kinds, and of routes. */
    static List<Example> all() {
        List<Example> all = new ArrayList<>();
        PolicyKind.all().forEach(kind -> all.addAll(read(kind.word(), kind)));
        all.addAll(read("routes", null));
        return all;
    }

    static List<Example> read(String word, @Nullable PolicyKind<?> kind) {
        String resource = "/combinations/" + word + ".yaml";
        try (InputStream file = Example.class.getResourceAsStream(resource)) {
            assertThat(file)
                    .as("the examples of the kind %s, in node/src/test/resources%s", word, resource)
                    .isNotNull();
            List<Example> examples = new ArrayList<>();
            for (JsonNode item : JSON.<JsonNode>valueToTree(new Yaml().load(file))) {
                assertThat(item.propertyNames().iterator())
                        .toIterable()
                        .as(resource)
                        .isSubsetOf(FIELDS);
                examples.add(new Example(word + "#" + (examples.size() + 1), kind, item));
            }
            assertThat(examples).as(resource).isNotEmpty();
            return examples;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isFirewall() {
        return kind != null && kind.word().equals("waf");
    }

    boolean is(String flag) {
        return fields.path(flag).asBoolean();
    }

    /** Whether its requests reach a backend if it is alone. */
    boolean forwards() {
        return fields.path("forwards").asBoolean(true);
    }
}
