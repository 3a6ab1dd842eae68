package io.weir.cli;

import io.weir.protocol.json.JsonFactories;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** JSON trees by the streaming API. Creating an {@code ObjectMapper} would take longer than most commands do. */
final class Json {
    private static final JsonFactory FACTORY = JsonFactories.PLAIN;
    private static final JsonFactory STRICT = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private Json() {}

    static ObjectNode object() {
        return NODES.objectNode();
    }

    static ArrayNode array(List<? extends JsonNode> items) {
        return NODES.arrayNode().addAll(items);
    }

    static List<JsonNode> list(JsonNode array) {
        List<JsonNode> items = new ArrayList<>();
        array.forEach(items::add);
        return items;
    }

    static JsonNode parse(String text) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            return parser.nextToken() == null ? object() : read(parser);
        } catch (JacksonException _) {
            throw new CliException("the response is not JSON; is this the address of an admin API?");
        }
    }

    /** For what people write: text after the value, or a repeated name, would be lost in silence. */
    static JsonNode parseStrictly(String text) throws IOException {
        try (JsonParser parser = STRICT.createParser(ObjectReadContext.empty(), text)) {
            JsonNode value = parser.nextToken() == null ? null : read(parser);
            if (value == null || parser.nextToken() != null) {
                throw new IOException("expected one JSON value");
            }
            return value;
        } catch (JacksonException e) {
            throw new IOException(e.getOriginalMessage(), e);
        }
    }

    private static JsonNode read(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = object();
                for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    object.set(name, read(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(parser));
                }
                yield array;
            }
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    static String write(JsonNode value) {
        return write(
                value,
                new DefaultPrettyPrinter(Separators.createDefaultInstance()
                                .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                                .withArrayEmptySeparator("")
                                .withObjectEmptySeparator(""))
                        .withArrayIndenter(new DefaultIndenter("  ", "\n")));
    }

    private static String write(JsonNode value, @Nullable DefaultPrettyPrinter layout) {
        StringWriter text = new StringWriter();
        ObjectWriteContext context = new ObjectWriteContext.Base() {
            @Override
            public @Nullable PrettyPrinter getPrettyPrinter() {
                return layout;
            }
        };
        try (JsonGenerator generator = FACTORY.createGenerator(context, text)) {
            JsonParser tokens = value.traverse(ObjectReadContext.empty());
            tokens.nextToken();
            generator.copyCurrentStructure(tokens);
        }
        return text.toString();
    }

    /** On one line. */
    static String line(JsonNode value) {
        return write(value, null);
    }

    static String yaml(JsonNode value) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        options.setSplitLines(false);
        // What Terminal would escape must be escaped by YAML's rules first.
        String json = write(value).replace('\n', ' ');
        if (json.contains("\\t") || !Terminal.safe(json).equals(json)) {
            options.setAllowUnicode(false);
            options.setDefaultScalarStyle(DumperOptions.ScalarStyle.JSON_SCALAR_STYLE);
        }
        return new Yaml(options).dump(plain(value));
    }

    private static @Nullable Object plain(JsonNode value) {
        if (value.isObject()) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            value.properties().forEach(field -> map.put(field.getKey(), plain(field.getValue())));
            return map;
        }
        if (value.isArray()) {
            List<@Nullable Object> list = new ArrayList<>();
            value.forEach(item -> list.add(plain(item)));
            return list;
        }
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        return value.isNumber() ? value.numberValue() : value.stringValue(null);
    }

    /** The value at a path such as {@code figures/requests}, for people; empty if there is none. */
    static String text(JsonNode object, String path) {
        return text(object.at("/" + path));
    }

    static String text(JsonNode value) {
        if (value.isContainer()) {
            StringJoiner items = new StringJoiner(", ");
            if (value.isArray()) {
                value.forEach(item -> items.add(text(item)));
            }
            value.properties().forEach(field -> items.add(field.getKey() + "=" + text(field.getValue())));
            return items.toString();
        }
        if (value.isBoolean()) {
            return value.booleanValue() ? "yes" : "no";
        }
        if (value.isDouble()) {
            BigDecimal number = value.decimalValue();
            // A rate of one an hour must not appear as 0.
            return (value.doubleValue() < 1
                            ? number.round(new MathContext(2))
                            : number.setScale(2, RoundingMode.HALF_UP))
                    .stripTrailingZeros()
                    .toPlainString();
        }
        return value.asString("");
    }
}
