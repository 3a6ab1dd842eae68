package io.weir.node.support;

import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A small file whose first line has the version of this format and the SHA-256 of the rest. It is replaced as a whole, so a crash never
 * leaves a part of it. Blocks.
 *
 * @param isUnsealed whether these bytes are a whole file of release 0.4.0 or older, which wrote no checksum
 */
public record SealedFile(Path path, Predicate<byte[]> isUnsealed) {
    /** Far above the size of all files that are read as a whole. */
    private static final int MAX_BYTES = 256 << 20;

    private static final String VERSION = "#weir1 ";
    private static final int SEAL_BYTES = seal(ByteBuffer.allocate(0)).length;

    /** A file of text that earlier releases wrote in this form. */
    public static SealedFile ofText(Path path, Predicate<String> isUnsealed) {
        return new SealedFile(path, bytes -> isUnsealed.test(new String(bytes, StandardCharsets.ISO_8859_1)));
    }

    /** Reads any stored file as a whole. An error of the device counts as damage, and a lack of rights or descriptors does not. */
    public static byte[] bytesOf(Path file) throws IOException {
        if (Files.size(file) > MAX_BYTES) {
            throw new DamagedException(file + " is damaged: it is too long");
        }
        try {
            return Files.readAllBytes(file);
        } catch (FileSystemException e) {
            throw e;
        } catch (IOException e) {
            throw new DamagedException(file + " is damaged: " + e.getMessage());
        }
    }

    /** The line that precedes this content. */
    public static byte[] seal(ByteBuffer content) {
        return (VERSION + Sha256.hex(content) + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** The content after the seal at this offset; empty if there is no seal that matches it. */
    public static Optional<byte[]> unseal(byte[] bytes, int offset) {
        int start = offset + SEAL_BYTES;
        return start <= bytes.length
                        && Arrays.equals(
                                bytes,
                                offset,
                                start,
                                seal(ByteBuffer.wrap(bytes, start, bytes.length - start)),
                                0,
                                SEAL_BYTES)
                ? Optional.of(Arrays.copyOfRange(bytes, start, bytes.length))
                : Optional.empty();
    }

    /** Empty if there is no such file. */
    public Optional<byte[]> read() throws IOException {
        try {
            byte[] bytes = bytesOf(path);
            return Optional.of(unseal(bytes, 0)
                    .or(() -> Optional.of(bytes).filter(isUnsealed))
                    .orElseThrow(() -> new DamagedException(path + " is damaged")));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    public void write(byte[] content) throws IOException {
        PrivateFiles.replace(path, ByteBuffer.wrap(seal(ByteBuffer.wrap(content))), ByteBuffer.wrap(content));
    }
}
