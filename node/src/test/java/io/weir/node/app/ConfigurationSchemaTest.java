package io.weir.node.app;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.weir.config.parse.ConfigurationSchema;
import io.weir.node.testkit.NeedsFeature;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class ConfigurationSchemaTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);
    private static final Schema SCHEMA = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
            .getSchema(ConfigurationSchema.text(), InputFormat.JSON);

    @Test
    @NeedsFeature(PORTAL)
    void acceptsEveryConfigurationInTheDocsAndExamples() throws IOException {
        List<String> rejected = new ArrayList<>();
        int checked = 0;
        for (Path file : files()) {
            for (String configuration : configurations(file)) {
                checked++;
                errors(configuration).forEach(error -> rejected.add(file + ": " + error));
            }
        }
        assertThat(rejected).isEmpty();
        assertThat(checked).isGreaterThan(50);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listener: []",
                "caches: []",
                "x: 1",
                "upstreams: [{ name: u, endpoints: [a:1], ballance: first }]",
                "upstreams: [{ name: u, endpoints: a:1 }]",
                "policies: [{ name: p, cors: { origin: a } }]",
                "policies: [{ name: p, authorize: { any-of: [{ any-of: [{ grup: a }] }] } }]",
                "policies: { name: p }",
                "policies: [{ cors: { origins: \"*\" } }]",
                "upstreams: [{ name: u, endpoints: [a:1], balance: banana }]",
                "upstreams: [{ name: u, endpoints: [a] }]",
                "upstreams: [{ name: u, endpoints: [a:1], health: { active: { tcp: true, rise: many } } }]",
                "upstreams: [{ name: u, endpoints: [a:1], health: { active: { tcp: true, rise: 101 } } }]",
                "upstreams: [{ name: u, endpoints: [a:1], health: { active: { tcp: true, interval: 49ms } } }]",
                "upstreams: [{ name: u, endpoints: [a:1], timeouts: { connect: 5 } }]",
                "upstreams: [{ name: u, endpoints: [a:1], tls: { verify: maybe } }]",
                "upstreams: [{ name: u, endpoints: [a:1], retry: { on: [reset, 200] } }]",
                "routes: [{ name: r, to: u, match: { not: { methods: [get] } } }]",
                "routes: [{ name: r, redirect: { location: /, status: 304 } }]"
            })
    void rejectsWrongNamesTypesValuesAndRanges(String part) {
        assertThat(errors("weir: 1\n" + part)).isNotEmpty();
    }

    @Test
    void acceptsScalarsOfAnyTypeWhoseTextIsValid() {
        assertThat(errors("""
                        weir: "1"
                        upstreams: [{ name: 2024, endpoints: [{ address: a:1, weight: "3", backup: "true" }], slow-start: 0 }]
                        policies: [{ name: true, authenticate: { any-of: [{ jwt: { issuer: a, secret: "env:A", algorithms: [HS256] } }] } }]
                        routes: [{ name: r, to: 2024, rewrite: { strip-prefix: / } }]
                        """)).isEmpty();
    }

    static List<String> errors(String configuration) {
        Node node = new Yaml().compose(new StringReader(configuration));
        return SCHEMA.validate(json(node)).stream().map(Object::toString).toList();
    }

    /** As editors see it. */
    private static JsonNode json(Node node) {
        if (node instanceof MappingNode mapping) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            mapping.getValue()
                    .forEach(entry ->
                            object.set(((ScalarNode) entry.getKeyNode()).getValue(), json(entry.getValueNode())));
            return object;
        } else if (node instanceof SequenceNode sequence) {
            ArrayNode array = JsonNodeFactory.instance.arrayNode();
            sequence.getValue().forEach(item -> array.add(json(item)));
            return array;
        }
        String text = ((ScalarNode) node).getValue();
        if (node.getTag().equals(Tag.INT) || node.getTag().equals(Tag.FLOAT)) {
            return JsonNodeFactory.instance.numberNode(new BigDecimal(text));
        } else if (node.getTag().equals(Tag.BOOL)) {
            return JsonNodeFactory.instance.booleanNode(text.equals("true"));
        }
        return node.getTag().equals(Tag.NULL)
                ? JsonNodeFactory.instance.nullNode()
                : JsonNodeFactory.instance.stringNode(text);
    }

    private static List<String> configurations(Path file) throws IOException {
        String text = Files.readString(file);
        if (!file.toString().endsWith(".md")) {
            return text.contains("weir: 1") ? List.of(text) : List.of();
        }
        List<String> found = new ArrayList<>();
        Matcher block = YAML.matcher(text);
        while (block.find()) {
            if (!block.group(1).startsWith("apiVersion:")) {
                found.add(block.group(1));
            }
        }
        return found;
    }

    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        for (String folder : List.of("docs", "examples")) {
            try (Stream<Path> all = Files.walk(ROOT.resolve(folder))) {
                all.filter(path -> path.toString().matches(".*\\.(md|yaml)")).forEach(files::add);
            }
        }
        return files;
    }
}
