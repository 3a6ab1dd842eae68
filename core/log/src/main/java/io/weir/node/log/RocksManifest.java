package io.weir.node.log;

import io.weir.node.support.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Finds the damage of a manifest on which RocksDB 11.8 loops for ever: a record with a type of recycled logs, which one flipped bit can
 * cause. RocksDB reports all other damage itself.
 */
final class RocksManifest {
    private static final Set<Integer> RECYCLED_TYPES = Set.of(5, 6, 7, 8, 11, 131);
    private static final int BLOCK = 32_768;

    /** A checksum of four bytes, a length of two, and the type. */
    private static final int HEADER = 7;

    private RocksManifest() {}

    static void check(Path folder) throws IOException {
        Path current = folder.resolve("CURRENT");
        String name = Files.isRegularFile(current)
                ? Files.readString(current, StandardCharsets.ISO_8859_1).strip()
                : "";
        if (!name.matches("MANIFEST-\\d{1,20}") || !Files.isRegularFile(folder.resolve(name))) {
            return;
        }
        ByteBuffer bytes =
                ByteBuffer.wrap(Files.readAllBytes(folder.resolve(name))).order(ByteOrder.LITTLE_ENDIAN);
        for (int block = 0; block < bytes.limit(); block += BLOCK) {
            int end = Math.min(bytes.limit(), block + BLOCK);
            for (int at = block; at + HEADER <= end; at += HEADER + Short.toUnsignedInt(bytes.getShort(at + 4))) {
                if (RECYCLED_TYPES.contains(Byte.toUnsignedInt(bytes.get(at + 6)))) {
                    throw new DamagedException(
                            folder + " is damaged: " + name + " has an invalid record at byte " + at);
                }
            }
        }
    }
}
