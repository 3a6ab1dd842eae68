package io.weir.policy.transform.format;

import io.weir.protocol.http.value.Utf8;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * MessagePack. Binary values become base64url strings, as in CBOR; extensions are unsupported. Implemented here, so
 * that lengths are checked against the input before allocating.
 */
public final class MsgpackCodec implements Codec {
    private final int depth;

    /** @param depth the maximum nesting depth */
    public MsgpackCodec(int depth) {
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return new MsgpackReader(body, depth).read();
    }

    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        MsgpackReader reader = new MsgpackReader(body, depth);
        JsonNode tree = reader.read();
        return new Editable(tree, new MsgpackWriter(reader.tree.byteStrings())::write);
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new MsgpackWriter(Map.of()).write(tree);
    }

    /** Writes a tree as MessagePack in the shortest encoding. Single use. */
    private static final class MsgpackWriter {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        private final Map<String, byte[]> byteStrings;

        MsgpackWriter(Map<String, byte[]> byteStrings) {
            this.byteStrings = byteStrings;
        }

        byte[] write(JsonNode tree) throws BodyFault {
            value(tree);
            return out.toByteArray();
        }

        private void value(JsonNode node) throws BodyFault {
            if (node instanceof ObjectNode object) {
                length(object.size(), 0x80, 16, 0xde);
                for (Map.Entry<String, JsonNode> member : object.properties()) {
                    text(member.getKey());
                    value(member.getValue());
                }
            } else if (node instanceof ArrayNode array) {
                length(array.size(), 0x90, 16, 0xdc);
                for (JsonNode item : array) {
                    value(item);
                }
            } else if (node.isString()) {
                text(node.stringValue());
            } else if (node.isNumber()) {
                number(PlainNumber.of(node));
            } else {
                out.write(node.isNull() ? 0xc0 : node.booleanValue() ? 0xc3 : 0xc2);
            }
        }

        /** @param wide the type code for a 16-bit length; the next code is for 32 bits */
        private void length(int length, int fixed, int below, int wide) {
            if (length < below) {
                out.write(fixed | length);
            } else if (length <= 0xffff) {
                bytes(wide, length, 2);
            } else {
                bytes(wide + 1, length, 4);
            }
        }

        /** Writes the type and a big-endian value of {@code count} bytes. */
        private void bytes(int type, long value, int count) {
            out.write(type);
            for (int shift = 8 * (count - 1); shift >= 0; shift -= 8) {
                out.write((int) (value >>> shift));
            }
        }

        private void text(String text) {
            byte[] binary = byteStrings.get(text);
            byte[] bytes = binary == null ? text.getBytes(StandardCharsets.UTF_8) : binary;
            if (bytes.length <= 0xff && (binary != null || bytes.length >= 32)) {
                out.write(binary == null ? 0xd9 : 0xc4);
                out.write(bytes.length);
            } else if (binary != null) {
                length(bytes.length, 0, 0, 0xc5);
            } else {
                length(bytes.length, 0xa0, 32, 0xda);
            }
            out.writeBytes(bytes);
        }

        private void number(Number number) throws BodyFault {
            switch (number) {
                case Long integer -> integer(integer);
                case Double real -> bytes(0xcb, Double.doubleToRawLongBits(real), 8);
                case BigInteger large
                when large.signum() > 0 && large.bitLength() <= 64 -> bytes(0xcf, large.longValue(), 8);
                default -> throw BodyFault.unconvertible("A number cannot be represented exactly in MessagePack");
            }
        }

        private void integer(long value) {
            if (value >= -32 && value <= 0x7f) {
                out.write((int) value);
            } else if (value == (byte) value) {
                bytes(0xd0, value, 1);
            } else if (value == (short) value) {
                bytes(0xd1, value, 2);
            } else if (value == (int) value) {
                bytes(0xd2, value, 4);
            } else {
                bytes(0xd3, value, 8);
            }
        }
    }

    /** Parses one MessagePack value. Single use. */
    private static final class MsgpackReader {
        private final byte[] body;
        private final ByteBuffer in;
        private final TreeBuilder tree;

        MsgpackReader(byte[] body, int depth) {
            this.body = body;
            this.in = ByteBuffer.wrap(body);
            this.tree = new TreeBuilder(depth);
        }

        JsonNode read() throws BodyFault {
            try {
                value();
            } catch (BufferUnderflowException _) {
                throw BodyFault.malformed("The body is truncated");
            }
            if (in.hasRemaining()) {
                throw BodyFault.malformed("The body has trailing data");
            }
            return tree.tree();
        }

        private int unsigned() {
            return in.get() & 0xff;
        }

        private void value() throws BodyFault {
            int type = unsigned();
            if (type <= 0x7f || type >= 0xe0) {
                tree.number(String.valueOf((byte) type));
            } else if (type <= 0x8f) {
                object(type & 0xf);
            } else if (type <= 0x9f) {
                array(type & 0xf);
            } else if (type <= 0xbf) {
                tree.text(text(type & 0x1f));
            } else {
                typed(type);
            }
        }

        private void typed(int type) throws BodyFault {
            switch (type) {
                case 0xc0 -> tree.nullValue();
                case 0xc2, 0xc3 -> tree.put(BooleanNode.valueOf(type == 0xc3));
                case 0xc4, 0xc5, 0xc6 -> tree.bytes(bytes(length(type - 0xc4)));
                case 0xca -> tree.real(in.getFloat(), true);
                case 0xcb -> tree.real(in.getDouble(), false);
                case 0xcc, 0xcd, 0xce, 0xcf, 0xd0, 0xd1, 0xd2, 0xd3 -> tree.number(integer(type));
                case 0xd9, 0xda, 0xdb -> tree.text(text(length(type - 0xd9)));
                case 0xdc, 0xdd -> array(length(type - 0xdc + 1));
                case 0xde, 0xdf -> object(length(type - 0xde + 1));
                default -> throw BodyFault.malformed("The body has an unsupported extension type");
            }
        }

        private String integer(int type) {
            return switch (type) {
                case 0xcc -> String.valueOf(unsigned());
                case 0xcd -> String.valueOf(in.getShort() & 0xffff);
                case 0xce -> String.valueOf(in.getInt() & 0xffffffffL);
                case 0xcf -> Long.toUnsignedString(in.getLong());
                case 0xd0 -> String.valueOf(in.get());
                case 0xd1 -> String.valueOf(in.getShort());
                case 0xd2 -> String.valueOf(in.getInt());
                default -> String.valueOf(in.getLong());
            };
        }

        /** Reads a length of one, two or four bytes. */
        private int length(int power) throws BodyFault {
            long length = switch (power) {
                case 0 -> unsigned();
                case 1 -> in.getShort() & 0xffff;
                default -> in.getInt() & 0xffffffffL;
            };
            if (length > in.remaining()) {
                throw BodyFault.malformed("The body is truncated");
            }
            return (int) length;
        }

        private byte[] bytes(int length) throws BodyFault {
            if (length > in.remaining()) {
                throw BodyFault.malformed("The body is truncated");
            }
            int start = in.position();
            in.position(start + length);
            return Arrays.copyOfRange(body, start, start + length);
        }

        private String text(int length) throws BodyFault {
            byte[] bytes = bytes(length);
            if (!Utf8.isValid(bytes)) {
                throw BodyFault.malformed("A text is not UTF-8");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        }

        /** Every item takes at least one byte, so the input bounds the length. */
        private void array(int length) throws BodyFault {
            tree.array();
            for (int i = 0; i < length; i++) {
                value();
            }
            tree.close();
        }

        private void object(int length) throws BodyFault {
            tree.object();
            for (int i = 0; i < length; i++) {
                tree.name(name());
                value();
            }
            tree.close();
        }

        /** A string, or an integer converted to one. */
        private String name() throws BodyFault {
            int type = unsigned();
            if (type <= 0x7f || type >= 0xe0) {
                return String.valueOf((byte) type);
            } else if (type >= 0xa0 && type <= 0xbf) {
                return text(type & 0x1f);
            } else if (type >= 0xcc && type <= 0xd3) {
                return integer(type);
            } else if (type >= 0xd9 && type <= 0xdb) {
                return text(length(type - 0xd9));
            }
            throw BodyFault.malformed("A name is neither text nor a whole number");
        }
    }
}
