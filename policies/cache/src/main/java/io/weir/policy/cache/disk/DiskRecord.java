package io.weir.policy.cache.disk;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A log record: a 28-byte header with the lengths, metadata read at startup, and a body read on demand. Each part has a
 * checksum, so that a corrupt length is never used.
 */
final class DiskRecord {
    static final int HEADER = 28;
    private static final int MAGIC = 0x57434C31;
    private static final int KIND = 4;
    private static final int META = 8;
    private static final int BODY = 12;
    private static final int HEADER_SUM = 16;
    private static final int META_SUM = 20;
    private static final int BODY_SUM = 24;

    private DiskRecord() {}

    static ByteBuffer header(int kind, byte[] meta, ByteBuffer[] body) {
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        int length = 0;
        for (ByteBuffer part : body) {
            length += part.remaining();
        }
        header.putInt(0, MAGIC).putInt(KIND, kind).putInt(META, meta.length).putInt(BODY, length);
        header.putInt(HEADER_SUM, sum(header.slice(0, HEADER_SUM)));
        header.putInt(META_SUM, sum(ByteBuffer.wrap(meta)));
        header.putInt(BODY_SUM, sum(body));
        return header;
    }

    private static int sum(ByteBuffer... parts) {
        CRC32C sum = new CRC32C();
        for (ByteBuffer part : parts) {
            sum.update(part.duplicate());
        }
        return (int) sum.getValue();
    }

    /** Null if the header is invalid. */
    static @Nullable Header read(ByteBuffer from) {
        boolean good = from.remaining() == HEADER
                && from.getInt(0) == MAGIC
                && from.getInt(META) >= 0
                && from.getInt(BODY) >= 0
                && sum(from.slice(0, HEADER_SUM)) == from.getInt(HEADER_SUM);
        return good
                ? new Header(
                        from.getInt(KIND),
                        from.getInt(META),
                        from.getInt(BODY),
                        from.getInt(META_SUM),
                        from.getInt(BODY_SUM))
                : null;
    }

    /** @param meta a length, like {@code body} */
    record Header(int kind, int meta, int body, int metaSum, int bodySum) {
        long length() {
            return (long) HEADER + meta + body;
        }

        boolean isMeta(byte[] bytes) {
            return sum(ByteBuffer.wrap(bytes)) == metaSum;
        }

        boolean isBody(byte[] bytes) {
            return sum(ByteBuffer.wrap(bytes)) == bodySum;
        }
    }
}
