package io.weir.node.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What disks do to files. */
public enum Damage {
    FLIPPED_BIT,
    ZEROED_BLOCK,
    MISSING_BLOCK,
    CUT,
    DELETED;

    private static final int BLOCK_BYTES = 4096;

    /** @param at a position in the file, which is not empty */
    public void inflict(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int start = at - at % BLOCK_BYTES;
        int end = Math.min(bytes.length, start + BLOCK_BYTES);
        switch (this) {
            case FLIPPED_BIT -> bytes[at] ^= (byte) (1 << at % Byte.SIZE);
            case ZEROED_BLOCK -> Arrays.fill(bytes, start, end, (byte) 0);
            case MISSING_BLOCK -> {
                System.arraycopy(bytes, end, bytes, start, bytes.length - end);
                bytes = Arrays.copyOf(bytes, bytes.length - (end - start));
            }
            case CUT -> bytes = Arrays.copyOf(bytes, at);
            case DELETED -> {
                Files.delete(file);
                return;
            }
        }
        Files.write(file, bytes);
    }
}
