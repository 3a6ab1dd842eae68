package io.weir.node.log;

import io.weir.node.support.CborFormat;
import io.weir.protocol.json.DataFormat;
import java.nio.ByteBuffer;
import java.util.List;
import tools.jackson.dataformat.cbor.CBORConstants;

/** The encoding of frames, commands and the file. */
final class Cbor {
    private static final DataFormat FORMAT = new DataFormat(CborFormat.builder().addModule(CommandCodec.module()));

    private Cbor() {}

    static byte[] encode(Object value) {
        return FORMAT.bytes(value);
    }

    /** The encoding of a list, from those of its elements. */
    static byte[] list(List<byte[]> elements) {
        int size = 2;
        for (byte[] element : elements) {
            size += element.length;
        }
        ByteBuffer list = ByteBuffer.allocate(size).put(CBORConstants.BYTE_ARRAY_INDEFINITE);
        elements.forEach(list::put);
        return list.put(CBORConstants.BYTE_BREAK).array();
    }

    static <T> T decode(byte[] bytes, Class<T> type) {
        return FORMAT.decode(bytes, type);
    }
}
