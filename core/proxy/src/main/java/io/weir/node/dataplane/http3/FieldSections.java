package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.AsciiString;
import io.weir.node.dataplane.fields.HeaderListReader;
import io.weir.node.internals.netty.QuicInternals;
import java.util.function.BiConsumer;

/** Decodes QPACK into the loop's {@link HeaderListReader}. Without a dynamic table, all connections of a loop share it. */
final class FieldSections implements BiConsumer<CharSequence, CharSequence> {
    /** RFC 9114 §4.2.2. */
    private static final int OVERHEAD_BYTES = 32;

    private static final AsciiString METHOD = AsciiString.cached(":method");

    private final Object decoder = QuicInternals.newQpackDecoder();
    private final HeaderListReader fields;
    private long room;
    private boolean usuallyBodiless;

    enum Result {
        DECODED,
        TOO_LARGE,
        UNDECODABLE
    }

    FieldSections(HeaderListReader fields) {
        this.fields = fields;
    }

    Result decode(ByteBuf section, int maxBytes) {
        fields.clear();
        room = maxBytes;
        usuallyBodiless = false;
        // The first byte is the number of entries that the dynamic table must have.
        if (!section.isReadable()
                || section.getByte(section.readerIndex()) != 0
                || !QuicInternals.decode(decoder, section, this)) {
            return Result.UNDECODABLE;
        }
        return room < 0 ? Result.TOO_LARGE : Result.DECODED;
    }

    @Override
    public void accept(CharSequence name, CharSequence value) {
        room -= name.length() + value.length() + OVERHEAD_BYTES;
        if (room >= 0) {
            fields.add(name, value);
            if (METHOD.contentEquals(name)) {
                usuallyBodiless = HttpMethod.GET.asciiName().contentEquals(value)
                        || HttpMethod.HEAD.asciiName().contentEquals(value);
            }
        }
    }

    /** Whether the last section was a GET or HEAD without a declared body. */
    boolean isUsuallyBodiless() {
        return usuallyBodiless && !fields.announcesBody();
    }
}
