package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.policy.transform.Transform.Types;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Forms ({@code application/x-www-form-urlencoded}) with bracket paths: {@code a[b]=1} is a nested member, {@code
 * a[]=1} appends an item, and {@code a[0][b]=1} is a member of an item.
 */
public final class FormCodec implements Codec {
    private final Types types;
    private final int depth;

    /** @param depth the maximum nesting depth */
    public FormCodec(Types types, int depth) {
        this.types = types;
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return new FormReader(types, depth).read(TextBytes.utf8(body, charset));
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new FormWriter().write(tree);
    }

    /** Writes a tree as a form, omitting null and empty values. Single use. */
    private static final class FormWriter {
        private final StringBuilder out = new StringBuilder();

        byte[] write(JsonNode tree) throws BodyFault {
            if (!(tree instanceof ObjectNode object)) {
                throw BodyFault.unconvertible("A form requires an object");
            }
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                value(plain(member.getKey()), member.getValue());
            }
            return out.toString().getBytes(StandardCharsets.UTF_8);
        }

        private static String plain(String name) throws BodyFault {
            if (name.indexOf('[') >= 0 || name.indexOf(']') >= 0) {
                throw BodyFault.unconvertible("A name has brackets");
            }
            return name;
        }

        private void value(String name, JsonNode value) throws BodyFault {
            if (value instanceof ObjectNode object) {
                if (isNumbered(object)) {
                    throw BodyFault.unconvertible("An object has array indexes as names");
                }
                for (Map.Entry<String, JsonNode> member : object.properties()) {
                    if (member.getKey().isEmpty()) {
                        throw BodyFault.unconvertible("A name is empty");
                    }
                    value(name + '[' + plain(member.getKey()) + ']', member.getValue());
                }
            } else if (value instanceof ArrayNode array) {
                boolean flat = isFlat(array);
                for (int i = 0; i < array.size(); i++) {
                    value(name + '[' + (flat ? "" : String.valueOf(i)) + ']', array.get(i));
                }
            } else if (!value.isNull()) {
                out.append(out.isEmpty() ? "" : "&")
                        .append(URLEncoder.encode(name, StandardCharsets.UTF_8))
                        .append('=')
                        .append(URLEncoder.encode(
                                value.isNumber() ? PlainNumber.text(value) : value.asText(), StandardCharsets.UTF_8));
            }
        }

        private static boolean isNumbered(ObjectNode object) {
            int next = 0;
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                if (!member.getKey().equals(String.valueOf(next++))) {
                    return false;
                }
            }
            return next > 0;
        }

        private static boolean isFlat(ArrayNode array) {
            for (JsonNode item : array) {
                if (item.isContainerNode()) {
                    return false;
                }
            }
            return true;
        }
    }
}
