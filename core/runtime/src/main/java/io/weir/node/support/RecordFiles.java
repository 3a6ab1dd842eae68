package io.weir.node.support;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Stores a record as CBOR in gzip, whose checksum reveals damage. Field names are part of the format. Blocks. */
public final class RecordFiles {
    /** Damage can make compressed data expand a thousandfold. */
    private static final int MAX_CONTENT_BYTES = 32 << 20;

    private RecordFiles() {}

    public static byte[] encode(Record value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(CborFormat.CBOR.bytes(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    public static <T> T decode(byte[] bytes, Class<T> type) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            byte[] content = in.readNBytes(MAX_CONTENT_BYTES);
            if (in.read() >= 0) {
                throw new IOException("a stored record is too long");
            }
            return CborFormat.CBOR.read(content, type);
        }
    }

    public static void write(Path file, Record value) throws IOException {
        PrivateFiles.replace(file, ByteBuffer.wrap(encode(value)));
    }

    /** Empty if the file is absent. */
    public static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        byte[] bytes = SealedFile.bytesOf(file);
        try {
            return Optional.of(decode(bytes, type));
        } catch (IOException _) {
            throw new DamagedException(file + " is damaged");
        }
    }
}
