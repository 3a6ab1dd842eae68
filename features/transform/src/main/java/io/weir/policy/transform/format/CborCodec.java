package io.weir.policy.transform.format;

import io.weir.protocol.http.value.Utf8;
import io.weir.protocol.json.JsonFactories;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.cbor.CBORFactory;

/**
 * CBOR (RFC 8949). Byte strings become base64url strings (§6.1). Numbers are written as integers or doubles, or as big
 * numbers if those would be inexact.
 */
public final class CborCodec implements Codec {
    private static final CBORFactory FACTORY = CBORFactory.builder()
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(JsonFactories.MAX_DEPTH)
                    .build())
            .build();

    private final int depth;

    /** @param depth the maximum nesting depth */
    public CborCodec(int depth) {
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return new CborReader(body, depth).read();
    }

    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        CborReader reader = new CborReader(body, depth);
        return new Editable(reader.read(), tree -> write(tree, reader.tree.byteStrings()));
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return write(tree, Map.of());
    }

    private static byte[] write(JsonNode tree, Map<String, byte[]> byteStrings) throws BodyFault {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try (JsonGenerator cbor = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            write(cbor, tree, byteStrings);
        } catch (JacksonException _) {
            throw BodyFault.unconvertible("The body cannot be represented in CBOR");
        }
        return out.toByteArray();
    }

    private static void write(JsonGenerator cbor, JsonNode node, Map<String, byte[]> byteStrings) {
        if (node instanceof ObjectNode object) {
            cbor.writeStartObject(object, object.size());
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                cbor.writeName(member.getKey());
                write(cbor, member.getValue(), byteStrings);
            }
            cbor.writeEndObject();
        } else if (node instanceof ArrayNode array) {
            cbor.writeStartArray(array, array.size());
            for (JsonNode item : array) {
                write(cbor, item, byteStrings);
            }
            cbor.writeEndArray();
        } else if (node.isString() && byteStrings.containsKey(node.stringValue())) {
            cbor.writeBinary(byteStrings.get(node.stringValue()));
        } else if (node.isString()) {
            cbor.writeString(node.stringValue());
        } else if (node.isNumber()) {
            number(cbor, PlainNumber.of(node));
        } else if (node.isBoolean()) {
            cbor.writeBoolean(node.booleanValue());
        } else {
            cbor.writeNull();
        }
    }

    private static void number(JsonGenerator cbor, Number number) {
        switch (number) {
            case Long integer -> cbor.writeNumber(integer);
            case Double real -> cbor.writeNumber(real);
            case BigInteger large -> cbor.writeNumber(large);
            default -> cbor.writeNumber((BigDecimal) number);
        }
    }

    /**
     * Parses one CBOR item (RFC 8949 §3). Checks lengths against the remaining input and limits tags before allocating; the
     * library's parser needs gigabytes for a hundred thousand tags. Single use.
     */
    private static final class CborReader {
        private static final int MAX_TAGS = 16;
        /** Longer than any accepted number. */
        private static final int MAX_NUMBER_LENGTH = 50;

        private static final int BYTES = 2;
        private static final int TEXT = 3;
        private static final int TAG = 6;
        private static final int BREAK = 0xff;
        /** Marks an indefinite length. */
        private static final int INDEFINITE = 31;

        private final byte[] body;
        private final ByteBuffer in;
        private final TreeBuilder tree;

        CborReader(byte[] body, int depth) {
            this.body = body;
            this.in = ByteBuffer.wrap(body);
            this.tree = new TreeBuilder(depth);
        }

        JsonNode read() throws BodyFault {
            try {
                item(unsigned(), 0);
            } catch (BufferUnderflowException _) {
                throw endsTooEarly();
            }
            if (in.hasRemaining()) {
                throw BodyFault.malformed("The body has trailing data");
            }
            return tree.tree();
        }

        private static BodyFault endsTooEarly() {
            return BodyFault.malformed("The body is truncated");
        }

        private static BodyFault noCbor() {
            return BodyFault.malformed("The body is not valid CBOR");
        }

        private int unsigned() {
            return in.get() & 0xff;
        }

        private void item(int head, int tags) throws BodyFault {
            int more = head & 0x1f;
            switch (head >> 5) {
                case 0 -> tree.number(Long.toUnsignedString(argument(more)));
                case 1 -> tree.number(negative(argument(more)));
                case BYTES -> tree.bytes(string(more, BYTES));
                case TEXT -> tree.text(text(more));
                case 4 -> array(more);
                case 5 -> object(more);
                case TAG -> tagged(argument(more), tags + 1);
                default -> simple(more);
            }
        }

        /** §3: either inline or in the next one to eight bytes. */
        private long argument(int more) throws BodyFault {
            return switch (more) {
                case 24 -> unsigned();
                case 25 -> in.getShort() & 0xffff;
                case 26 -> in.getInt() & 0xffffffffL;
                case 27 -> in.getLong();
                default -> {
                    if (more > 27) {
                        throw noCbor();
                    }
                    yield more;
                }
            };
        }

        private static String negative(long argument) {
            return new BigInteger(Long.toUnsignedString(argument)).not().toString();
        }

        /** A byte or item count. Every item takes at least one byte. */
        private int length(int more) throws BodyFault {
            long length = argument(more);
            if (length < 0 || length > in.remaining()) {
                throw endsTooEarly();
            }
            return (int) length;
        }

        private byte[] string(int more, int type) throws BodyFault {
            if (more != INDEFINITE) {
                return bytes(length(more));
            }
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int head = unsigned(); head != BREAK; head = unsigned()) {
                if (head >> 5 != type || (head & 0x1f) == INDEFINITE) {
                    throw noCbor();
                }
                byte[] chunk = bytes(length(head & 0x1f));
                if (type == TEXT) {
                    checked(chunk);
                }
                all.writeBytes(chunk);
            }
            return all.toByteArray();
        }

        private byte[] bytes(int length) {
            int start = in.position();
            in.position(start + length);
            return Arrays.copyOfRange(body, start, start + length);
        }

        private static byte[] checked(byte[] text) throws BodyFault {
            if (!Utf8.isValid(text)) {
                throw BodyFault.malformed("A text is not UTF-8");
            }
            return text;
        }

        private String text(int more) throws BodyFault {
            return new String(checked(string(more, TEXT)), StandardCharsets.UTF_8);
        }

        private void array(int more) throws BodyFault {
            tree.array();
            if (more == INDEFINITE) {
                for (int head = unsigned(); head != BREAK; head = unsigned()) {
                    item(head, 0);
                }
            } else {
                for (int left = length(more); left > 0; left--) {
                    item(unsigned(), 0);
                }
            }
            tree.close();
        }

        private void object(int more) throws BodyFault {
            tree.object();
            if (more == INDEFINITE) {
                for (int head = unsigned(); head != BREAK; head = unsigned()) {
                    member(head);
                }
            } else {
                for (int left = length(more); left > 0; left--) {
                    member(unsigned());
                }
            }
            tree.close();
        }

        /** A key is a string, or an integer converted to one. */
        private void member(int head) throws BodyFault {
            int more = head & 0x1f;
            tree.name(
                    switch (head >> 5) {
                        case 0 -> Long.toUnsignedString(argument(more));
                        case 1 -> negative(argument(more));
                        case TEXT -> text(more);
                        default -> throw BodyFault.malformed("A name is neither text nor a whole number");
                    });
            item(unsigned(), 0);
        }

        /** Decodes big numbers (§3.4.3, §3.4.4). Other tags yield their content. */
        private void tagged(long tag, int tags) throws BodyFault {
            if (tags > MAX_TAGS) {
                throw BodyFault.malformed("The body has more than " + MAX_TAGS + " tags on one item");
            }
            int head = unsigned();
            if ((tag == 2 || tag == 3) && head >> 5 == BYTES) {
                tree.number(big(tag, head).toString());
            } else if (tag == 4 && head == 0x82) {
                decimal();
            } else {
                item(head, tags);
            }
        }

        private BigInteger big(long tag, int head) throws BodyFault {
            byte[] bytes = string(head & 0x1f, BYTES);
            if (bytes.length > MAX_NUMBER_LENGTH) {
                throw BodyFault.malformed("A number has more than 100 characters, or is beyond e999");
            }
            BigInteger magnitude = new BigInteger(1, bytes);
            return tag == 2 ? magnitude : magnitude.not();
        }

        private void decimal() throws BodyFault {
            BigInteger exponent = whole(unsigned());
            int head = unsigned();
            BigInteger mantissa = head == 0xc2 || head == 0xc3 ? big(head & 0x1f, unsigned()) : whole(head);
            if (exponent.bitLength() > 31) {
                throw BodyFault.malformed("A number has more than 100 characters, or is beyond e999");
            }
            tree.number(new BigDecimal(mantissa, -exponent.intValue()).toString());
        }

        private BigInteger whole(int head) throws BodyFault {
            int more = head & 0x1f;
            return switch (head >> 5) {
                case 0 -> new BigInteger(Long.toUnsignedString(argument(more)));
                case 1 -> new BigInteger(negative(argument(more)));
                default -> throw noCbor();
            };
        }

        private void simple(int more) throws BodyFault {
            switch (more) {
                case 20, 21 -> tree.put(BooleanNode.valueOf(more == 21));
                case 22, 23 -> tree.nullValue();
                case 25 -> half(in.getShort());
                case 26 -> tree.real(in.getFloat(), true);
                case 27 -> tree.real(in.getDouble(), false);
                default -> throw BodyFault.malformed("The body has an unsupported simple value");
            }
        }

        /** A half-precision float (appendix D). */
        private void half(short bits) throws BodyFault {
            int exponent = bits >> 10 & 0x1f;
            int mantissa = bits & 0x3ff;
            double value =
                    exponent == 0 ? Math.scalb((double) mantissa, -24) : Math.scalb(1024.0 + mantissa, exponent - 25);
            tree.real(exponent == 31 ? Double.NaN : bits < 0 ? -value : value, false);
        }
    }
}
