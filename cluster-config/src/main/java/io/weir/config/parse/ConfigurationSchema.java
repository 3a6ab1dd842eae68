package io.weir.config.parse;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes the tree of {@link Field} as a JSON Schema (draft 7, which editors support best). It accepts every valid configuration.
 * References and rules between fields are left to {@code weir check}.
 */
public final class ConfigurationSchema {
    private static @Nullable String cached;

    private final ObjectNode definitions = JsonNodeFactory.instance.objectNode();

    /** The paths of the mappings that occur within themselves. */
    private final Set<String> recursive = new LinkedHashSet<>();

    private ConfigurationSchema() {}

    /** As JSON. With plugins, the first call takes about ten seconds. */
    public static synchronized String text() {
        String text = cached;
        if (text == null) {
            text = packaged()
                    .filter(file -> file.contains('"' + kinds() + '"'))
                    .orElseGet(ConfigurationSchema::generate);
            cached = text;
        }
        return text;
    }

    /** The result of {@link #generate} for Weir's own policies, which {@code ./weir docs --update} writes. */
    private static Optional<String> packaged() {
        try (InputStream file = ConfigurationSchema.class.getResourceAsStream("schema.json")) {
            return file == null
                    ? Optional.empty()
                    : Optional.of(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asks the readers. */
    public static String generate() {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        schema.put("$schema", "http://json-schema.org/draft-07/schema#")
                .put("$comment", kinds())
                .put("title", "Configuration of Weir");
        return schema.setAll(of(Field.root())).toPrettyString() + "\n";
    }

    private static String kinds() {
        return PolicyKind.all().stream()
                .map(PolicyKind::word)
                .sorted()
                .collect(Collectors.joining(", ", "For the policies ", "."));
    }

    /** The schema of one place. */
    static ObjectNode of(Field field) {
        ConfigurationSchema writer = new ConfigurationSchema();
        ObjectNode schema = writer.value(field);
        return writer.definitions.isEmpty() ? schema : schema.set("definitions", writer.definitions);
    }

    /** Most keywords apply to one type of value only, so all forms of a field share one schema. Editors then give precise errors. */
    private ObjectNode value(Field field) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        if (field.isAny()) {
            return schema;
        }
        Set<String> types = new LinkedHashSet<>();
        if (field.hasFields()) {
            types.add("object");
            schema.setAll(mapping(field));
        }
        field.entry().ifPresent(entry -> {
            types.add("object");
            schema.set("additionalProperties", value(entry));
        });
        field.item().ifPresent(item -> {
            types.add("array");
            schema.set("items", value(item));
        });
        new ScalarSchema(field.scalars()).addTo(schema, types);
        types.forEach(schema.putArray("type")::add);
        return schema;
    }

    private ObjectNode mapping(Field field) {
        Field outer = field.repeats().orElse(null);
        if (outer != null) {
            recursive.add(outer.path());
            return reference(outer);
        }
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        ObjectNode properties = schema.putObject("properties");
        field.fields().forEach(one -> properties.set(one.name(), property(one)));
        schema.put("additionalProperties", false);
        List<Field> required = field.fields().stream().filter(Field::isRequired).toList();
        required.forEach(one -> schema.withArray("required").add(one.name()));
        if (!recursive.contains(field.path())) {
            return schema;
        }
        definitions.set(definition(field), schema);
        return reference(field);
    }

    /** Draft 7 ignores the keywords beside a reference. */
    private static ObjectNode reference(Field field) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        schema.putArray("allOf").addObject().put("$ref", "#/definitions/" + definition(field));
        return schema;
    }

    private static String definition(Field field) {
        return field.path().replace("[]", ".item");
    }

    private ObjectNode property(Field field) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        String text = FieldText.hover(field);
        schema.put("description", text.replace("`", "")).put("markdownDescription", text);
        if (field.renamedTo().isPresent()) {
            schema.put("doNotSuggest", true);
        } else if (field.defaultText().matches("`[^`\\[{]+`")) {
            schema.set("default", ScalarSchema.typed(field.defaultText().replace("`", "")));
        }
        return schema.setAll(value(field));
    }
}
