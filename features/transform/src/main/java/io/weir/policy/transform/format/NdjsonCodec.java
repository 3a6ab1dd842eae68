package io.weir.policy.transform.format;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** One JSON value per line, represented as an array. A non-array is written as a single line. */
public final class NdjsonCodec implements Codec {
    private final int depth;

    /** @param depth the maximum nesting depth, including the outer array */
    public NdjsonCodec(int depth) {
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] sent, String charset) throws BodyFault {
        return read(sent, charset, false);
    }

    @Override
    public Editable readEditable(byte[] sent, String charset) throws BodyFault {
        return new Editable(read(sent, charset, true), this::write);
    }

    private JsonNode read(byte[] sent, String charset, boolean staysJson) throws BodyFault {
        byte[] body = TextBytes.toUtf8(sent, charset);
        ArrayNode items = JsonNodeFactory.instance.arrayNode();
        int start = 0;
        for (int i = 0; i <= body.length; i++) {
            if (i == body.length || body[i] == '\n') {
                if (!isBlank(body, start, i)) {
                    items.add(JsonCodec.read(Arrays.copyOfRange(body, start, i), depth - 1, staysJson));
                }
                start = i + 1;
            }
        }
        return items;
    }

    private static boolean isBlank(byte[] body, int start, int end) {
        for (int i = start; i < end; i++) {
            if (body[i] != ' ' && body[i] != '\t' && body[i] != '\r') {
                return false;
            }
        }
        return true;
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        for (JsonNode item : tree instanceof ArrayNode array
                ? array
                : JsonNodeFactory.instance.arrayNode().add(tree)) {
            out.writeBytes(JsonCodec.text(item));
            out.write('\n');
        }
        return out.toByteArray();
    }
}
