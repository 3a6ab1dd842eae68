package io.weir.node.support;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Compresses messages for nodes in other regions (RFC 1950). Thread-safe. */
public final class Zlib {
    public static final Zlib WITHOUT_DICTIONARY = new Zlib(new byte[0]);

    private static final int BUFFER_BYTES = 4096;

    /** Deflate with a window of 32 KiB. */
    private static final byte HEADER = 0x78;

    private final byte[] dictionary;

    /** @param dictionary what messages are likely to contain. Both nodes must have the same */
    public Zlib(byte[] dictionary) {
        this.dictionary = dictionary.clone();
    }

    public byte[] deflate(byte[] plain) {
        Deflater fast = new Deflater(Deflater.BEST_SPEED);
        try {
            if (dictionary.length > 0) {
                fast.setDictionary(dictionary);
            }
            fast.setInput(plain);
            fast.finish();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            while (!fast.finished()) {
                out.write(buffer, 0, fast.deflate(buffer));
            }
            return out.toByteArray();
        } finally {
            fast.end();
        }
    }

    /** Whether the bytes begin as those from {@link #deflate} do. No map or array of CBOR does. */
    public static boolean isDeflated(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == HEADER;
    }

    /** Sets no limit on the size, so the bytes must come from a node. */
    public byte[] inflate(byte[] deflated) throws IOException {
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(deflated);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            while (!inflater.finished()) {
                int length = inflater.inflate(buffer);
                out.write(buffer, 0, length);
                if (inflater.needsDictionary()) {
                    inflater.setDictionary(dictionary);
                } else if (length == 0 && !inflater.finished()) {
                    throw new IOException("a compressed message is truncated");
                }
            }
            return out.toByteArray();
        } catch (DataFormatException | IllegalArgumentException e) {
            throw new IOException("a compressed message is damaged, or has another dictionary", e);
        } finally {
            inflater.end();
        }
    }
}
