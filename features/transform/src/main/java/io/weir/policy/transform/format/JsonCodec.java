package io.weir.policy.transform.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.weir.config.json.BoundedJsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;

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
        try (JsonParser parser = BoundedJsonParser.FACTORY.createParser(body)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (staysJson && token == JsonToken.VALUE_STRING) {
                    tree.put(TextNode.valueOf(parser.getText()));
                } else if (staysJson && token.isNumeric()) {
                    tree.numberAsWritten(parser.getText());
                } else {
                    take(tree, parser, token);
                }
            }
        } catch (JsonProcessingException e) {
            throw malformed(e.getLocation());
        } catch (IOException e) {
            throw BodyFault.malformed("The body is not valid JSON");
        }
        return tree.tree();
    }

    private static void take(TreeBuilder tree, JsonParser parser, JsonToken token) throws IOException, BodyFault {
        switch (token) {
            case START_OBJECT -> tree.object();
            case START_ARRAY -> tree.array();
            case END_OBJECT, END_ARRAY -> tree.close();
            case FIELD_NAME -> tree.name(parser.currentName());
            case VALUE_STRING -> tree.text(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> tree.number(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> tree.put(BooleanNode.valueOf(token == JsonToken.VALUE_TRUE));
            default -> tree.nullValue();
        }
    }

    /** Omits the parser's message, which quotes the input. */
    private static BodyFault malformed(JsonLocation at) {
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
        try (JsonGenerator json = BoundedJsonParser.FACTORY.createGenerator(out)) {
            write(json, tree);
        } catch (IOException e) {
            throw BodyFault.unconvertible("The body cannot be represented in JSON");
        }
        return out.toByteArray();
    }

    private static void write(JsonGenerator json, JsonNode node) throws IOException {
        if (node instanceof ObjectNode object) {
            json.writeStartObject();
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                json.writeFieldName(member.getKey());
                write(json, member.getValue());
            }
            json.writeEndObject();
        } else if (node instanceof ArrayNode array) {
            json.writeStartArray();
            for (JsonNode item : array) {
                write(json, item);
            }
            json.writeEndArray();
        } else if (node.isTextual()) {
            json.writeString(node.textValue());
        } else if (node.isNumber()) {
            json.writeNumber(node.asText());
        } else if (node.isBoolean()) {
            json.writeBoolean(node.booleanValue());
        } else {
            json.writeNull();
        }
    }
}
