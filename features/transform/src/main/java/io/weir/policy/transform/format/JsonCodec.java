package io.weir.policy.transform.format;

import io.weir.config.json.BoundedJsonParser;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Strict JSON (RFC 8259): UTF-8, a single value, no duplicate names. */
public final class JsonCodec implements Codec {

    private final int depth;

    /** @param depth the maximum nesting depth */
    public JsonCodec(int depth) {
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return read(TextBytes.toUtf8(body, charset), depth);
    }

    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        return new Editable(read(TextBytes.toUtf8(body, charset), depth, true), this::write);
    }

    static JsonNode read(byte[] body, int depth) throws BodyFault {
        return read(body, depth, false);
    }

    /** @param staysJson keeps the spelling of numbers, and allows lone surrogates in strings, which only the escapes of JSON can write */
    static JsonNode read(byte[] body, int depth, boolean staysJson) throws BodyFault {
        if (!BoundedJsonParser.isPlainUtf8(body)) {
            throw BodyFault.malformed("The body is not UTF-8");
        }
        TreeBuilder tree = new TreeBuilder(depth);
        try (JsonParser parser = BoundedJsonParser.FACTORY.createParser(ObjectReadContext.empty(), body)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (staysJson && token == JsonToken.VALUE_STRING) {
                    tree.put(StringNode.valueOf(parser.getString()));
                } else if (staysJson && token.isNumeric()) {
                    tree.numberAsWritten(parser.getString());
                } else {
                    take(tree, parser, token);
                }
            }
        } catch (JacksonException e) {
            throw malformed(e.getLocation());
        }
        return tree.tree();
    }

    private static void take(TreeBuilder tree, JsonParser parser, JsonToken token) throws BodyFault {
        switch (token) {
            case START_OBJECT -> tree.object();
            case START_ARRAY -> tree.array();
            case END_OBJECT, END_ARRAY -> tree.close();
            case PROPERTY_NAME -> tree.name(parser.currentName());
            case VALUE_STRING -> tree.text(parser.getString());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> tree.number(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> tree.put(BooleanNode.valueOf(token == JsonToken.VALUE_TRUE));
            default -> tree.nullValue();
        }
    }

    /** Omits the parser's message, which quotes the input. */
    private static BodyFault malformed(TokenStreamLocation at) {
        return BodyFault.malformed(
                at == null
                        ? "The body is not valid JSON"
                        : "The body is not valid JSON: line " + at.getLineNr() + ", column " + at.getColumnNr());
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return text(tree);
    }

    /** Serializes the tree as JSON. */
    public static byte[] text(JsonNode tree) throws BodyFault {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try (JsonGenerator json = BoundedJsonParser.FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            write(json, tree);
        } catch (JacksonException _) {
            throw BodyFault.unconvertible("The body cannot be represented in JSON");
        }
        return out.toByteArray();
    }

    private static void write(JsonGenerator json, JsonNode node) {
        if (node instanceof ObjectNode object) {
            json.writeStartObject();
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                json.writeName(member.getKey());
                write(json, member.getValue());
            }
            json.writeEndObject();
        } else if (node instanceof ArrayNode array) {
            json.writeStartArray();
            for (JsonNode item : array) {
                write(json, item);
            }
            json.writeEndArray();
        } else if (node.isString()) {
            json.writeString(node.stringValue());
        } else if (node.isNumber()) {
            json.writeNumber(node.asString(""));
        } else if (node.isBoolean()) {
            json.writeBoolean(node.booleanValue());
        } else {
            json.writeNull();
        }
    }
}
