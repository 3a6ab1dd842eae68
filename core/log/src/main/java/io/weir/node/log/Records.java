package io.weir.node.log;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Frames content with its length and checksums. Part of the stored format. */
final class Records {
    /** The length of the content, its checksum, and the checksum of these two. */
    static final int HEADER_BYTES = 12;

    private Records() {}

    /** @param content not empty */
    static byte[] frame(byte[] content) {
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + content.length);
        record.putInt(content.length).putInt(checksum(content, 0, content.length));
        return record.putInt(checksum(record.array(), 0, 8)).put(content).array();
    }

    /** The content of the next record; null if there is no intact one. Memory is taken only for bytes that exist. */
    static byte @Nullable [] read(InputStream in) throws IOException {
        byte[] header = in.readNBytes(HEADER_BYTES);
        if (!isHeader(header, 0)) {
            return null;
        }
        byte[] content = in.readNBytes(length(header));
        return matches(header, content) ? content : null;
    }

    static boolean isHeader(byte[] bytes, int at) {
        ByteBuffer numbers = ByteBuffer.wrap(bytes);
        return at + HEADER_BYTES <= bytes.length
                && numbers.getInt(at) > 0
                && checksum(bytes, at, 8) == numbers.getInt(at + 8);
    }

    static int length(byte[] header) {
        return ByteBuffer.wrap(header).getInt(0);
    }

    static boolean matches(byte[] header, byte[] content) {
        return content.length == length(header)
                && checksum(content, 0, content.length)
                        == ByteBuffer.wrap(header).getInt(4);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, offset, length);
        return (int) sum.getValue();
    }
}
