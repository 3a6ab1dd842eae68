package io.weir.node.log;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What the blocks of one of the {@link Loans} add up to: a head, and then either the files of a copy or a series of merges. Part of the
 * protocol. A file of LMDB comes without a head; see {@link LmdbConverter}.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
final class Parcel {
    private static final int BUFFER_BYTES = 1 << 20;

    private Parcel() {}

    /** @param after the position that the merges follow; {@link Position#NONE} for a copy */
    record Head(Position after, List<Item> files) {
        byte[] encode() {
            return Records.frame(Cbor.encode(this));
        }

        static Optional<Head> read(InputStream in) throws IOException {
            return Optional.ofNullable(Records.read(in)).map(content -> Cbor.decode(content, Head.class));
        }
    }

    record Item(String name, long size) {}

    record Merge(Position to, byte[] rows) {}

    static void unpack(Head head, InputStream in, Path absent) throws IOException {
        PrivateFiles.createFolder(absent);
        for (Item item : head.files) {
            if (!item.name.matches("\\w[\\w.-]*")) {
                throw new IOException("a copy has a file with an unexpected name");
            }
            PrivateFiles.replace(absent.resolve(item.name), file -> {
                for (long left = item.size; left > 0; left -= BUFFER_BYTES) {
                    PrivateFiles.write(file, ByteBuffer.wrap(in.readNBytes((int) Math.min(BUFFER_BYTES, left))));
                }
            });
        }
    }

    static void apply(InputStream in, RocksFile to) throws IOException {
        for (byte[] content = Records.read(in); content != null; content = Records.read(in)) {
            Merge merge = Cbor.decode(content, Merge.class);
            to.merge(Row.unpack(merge.rows), merge.to);
        }
    }
}
