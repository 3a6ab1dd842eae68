package io.weir.policy.transform;

import io.weir.config.adapt.JsonBody;
import io.weir.config.model.Template;
import io.weir.config.parse.TemplateReader;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.CompiledTemplate.EncodingContext;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BigIntegerNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** A compiled JSON value whose strings are templates. Missing values are omitted from their container. Immutable. */
abstract class JsonTemplate {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Null if the whole value is missing. The result may be shared and must not be modified. */
    abstract @Nullable JsonNode fill(FilterContext exchange);

    /** @param json validated JSON from the configuration */
    static JsonTemplate of(String json) {
        return of(JsonBody.constant(json));
    }

    private static JsonTemplate of(JsonNode node) {
        if (node instanceof ObjectNode object) {
            Map<String, JsonTemplate> members = new LinkedHashMap<>();
            object.properties().forEach(entry -> members.put(entry.getKey(), of(entry.getValue())));
            return members.values().stream().allMatch(Constant.class::isInstance)
                    ? new Constant(fixed(object, members))
                    : new Members(members);
        }
        if (node instanceof ArrayNode array) {
            List<JsonTemplate> items = new ArrayList<>();
            array.forEach(item -> items.add(of(item)));
            return new Items(items);
        }
        return node.isString() ? text(node.stringValue()) : new Constant(number(node));
    }

    private static JsonNode fixed(ObjectNode object, Map<String, JsonTemplate> members) {
        ObjectNode copy = object.objectNode();
        members.forEach((name, member) -> copy.set(name, ((Constant) member).node));
        return copy;
    }

    /** Normalizes to the number types that body trees use. */
    private static JsonNode number(JsonNode node) {
        return node instanceof BigIntegerNode large
                ? DecimalNode.valueOf(new BigDecimal(large.bigIntegerValue()))
                : node;
    }

    private static JsonTemplate text(String text) {
        Template template = TemplateReader.of(text);
        boolean plain = template.variables().findAny().isEmpty();
        CompiledTemplate filling = CompiledTemplate.of(template, EncodingContext.TEXT);
        return plain ? new Constant(StringNode.valueOf(plain(template))) : new Filled(filling);
    }

    private static String plain(Template template) {
        StringBuilder text = new StringBuilder();
        for (Template.Part part : template.parts()) {
            text.append(((Template.Text) part).text());
        }
        return text.toString();
    }

    private static final class Constant extends JsonTemplate {
        private final JsonNode node;

        Constant(JsonNode node) {
            this.node = node;
        }

        @Override
        JsonNode fill(FilterContext exchange) {
            return node;
        }
    }

    private static final class Filled extends JsonTemplate {
        private final CompiledTemplate filling;

        Filled(CompiledTemplate filling) {
            this.filling = filling;
        }

        @Override
        @Nullable
        JsonNode fill(FilterContext exchange) {
            try {
                String text = filling.fill(exchange);
                return text == null ? null : StringNode.valueOf(text);
            } catch (TemplateValueException e) {
                throw new IllegalStateException("a string cannot be encoded as JSON", e);
            }
        }
    }

    private static final class Members extends JsonTemplate {
        private final Map<String, JsonTemplate> members;

        Members(Map<String, JsonTemplate> members) {
            this.members = members;
        }

        @Override
        JsonNode fill(FilterContext exchange) {
            ObjectNode object = NODES.objectNode();
            members.forEach((name, member) -> {
                JsonNode value = member.fill(exchange);
                if (value != null) {
                    object.set(name, value);
                }
            });
            return object;
        }
    }

    private static final class Items extends JsonTemplate {
        private final List<JsonTemplate> items;

        Items(List<JsonTemplate> items) {
            this.items = items;
        }

        @Override
        JsonNode fill(FilterContext exchange) {
            ArrayNode array = NODES.arrayNode();
            for (JsonTemplate item : items) {
                JsonNode value = item.fill(exchange);
                if (value != null) {
                    array.add(value);
                }
            }
            return array;
        }
    }
}
