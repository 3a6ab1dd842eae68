package io.weir.node.consumers;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.zip.CRC32;

/** Makes API keys. By their prefix and checksum, a scanner tells a leaked key from other text. {@code weir key new} makes the same. */
public final class ApiKeys {
    private static final String LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    /** 208 bits. */
    private static final int LENGTH = 35;

    private static final SecureRandom RANDOM = new SecureRandom();

    private ApiKeys() {}

    public static String next() {
        StringBuilder key = new StringBuilder("weir_");
        RANDOM.ints(LENGTH, 0, LETTERS.length()).forEach(index -> key.append(LETTERS.charAt(index)));
        CRC32 checksum = new CRC32();
        checksum.update(key.toString().getBytes(StandardCharsets.US_ASCII));
        return key + HexFormat.of().toHexDigits((int) checksum.getValue());
    }
}
