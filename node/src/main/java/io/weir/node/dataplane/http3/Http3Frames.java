package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.weir.node.dataplane.loop.HeadBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Encodes the frames of responses (RFC 9114 §7) and their headers (RFC 9204 §4.5). Headers use the static table and plain
 * literals, so they need no state, and their length reveals nothing about secrets in them (§7.1).
 */
final class Http3Frames {
    static final int DATA = 0;
    static final int HEADERS = 1;

    /** A type of one byte and a length of up to eight. */
    static final int MAX_HEADER_BYTES = 9;

    private static final int INDEXED = 0xc0;
    private static final int WITH_NAME_INDEX = 0x50;
    private static final int WITH_NAME = 0x20;
    private static final int STATUS_200 = 25;
    private static final AsciiString OK = AsciiString.cached("200");

    /** The response headers in the static table (RFC 9204, Appendix A). */
    private static final Map<AsciiString, Integer> NAMES = new HashMap<>();

    static {
        index("age 2 content-disposition 3 content-length 4 date 6 etag 7 last-modified 10 link 11 location 12");
        index(
                "set-cookie 14 :status 25 accept-ranges 32 access-control-allow-headers 33 access-control-allow-origin 35");
        index("cache-control 36 content-encoding 42 content-type 44 strict-transport-security 56 vary 59");
        index("x-content-type-options 61 alt-svc 83 content-security-policy 85 server 92 x-frame-options 97");
    }

    private Http3Frames() {}

    private static void index(String pairs) {
        String[] words = pairs.split(" ", -1);
        for (int i = 0; i < words.length; i += 2) {
            NAMES.put(AsciiString.cached(words[i]), Integer.valueOf(words[i + 1]));
        }
    }

    /** Writes the type and the length, as variable-length integers (RFC 9000 §16). */
    static ByteBuf begin(ByteBuf out, int type, int length) {
        out.writeByte(type);
        if (length < 1 << 14) {
            return length < 1 << 6 ? out.writeByte(length) : out.writeShort(0x4000 | length);
        }
        return length < 1 << 30 ? out.writeInt(0x8000_0000 | length) : out.writeLong(0xc000_0000_0000_0000L | length);
    }

    /** Replaces the content of {@code out} with the field section. */
    static HeadBuffer encode(Http2Headers headers, HeadBuffer out) {
        out.clear().add((char) 0).add((char) 0); // no dynamic table
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            AsciiString name = (AsciiString) header.getKey();
            AsciiString value = (AsciiString) header.getValue();
            Integer index = NAMES.get(name);
            if (index == null) {
                literal(out, WITH_NAME, 3, name);
            } else if (index == STATUS_200 && OK.equals(value)) {
                integer(out, INDEXED, 6, index);
                continue;
            } else {
                integer(out, WITH_NAME_INDEX, 4, index);
            }
            literal(out, 0, 7, value);
        }
        return out;
    }

    private static void literal(HeadBuffer out, int flags, int bits, AsciiString text) {
        integer(out, flags, bits, text.length());
        out.add(text.array(), text.arrayOffset(), text.arrayOffset() + text.length());
    }

    /** A prefixed integer (RFC 7541 §5.1). */
    private static void integer(HeadBuffer out, int flags, int bits, int value) {
        int max = (1 << bits) - 1;
        out.add((char) (flags | Math.min(value, max)));
        if (value >= max) {
            int rest = value - max;
            for (; rest >= 0x80; rest >>>= 7) {
                out.add((char) (0x80 | rest & 0x7f));
            }
            out.add((char) rest);
        }
    }
}
