package io.weir.config.model;

import java.util.Optional;

/** Compression codings (RFC 9110 §8.4.1, RFC 7932, RFC 9659). */
public enum ContentCoding {
    BROTLI("br", 4, 8),
    ZSTD("zstd", 3, 9),
    GZIP("gzip", 5, 9),
    /** Decoding only, because implementations disagree on whether it has a zlib wrapper. */
    DEFLATE("deflate", 0, 0);

    private final String token;
    private final int level;
    private final int max;

    ContentCoding(String token, int level, int max) {
        this.token = token;
        this.level = level;
        this.max = max;
    }

    /** The {@code Content-Encoding} token. */
    public String token() {
        return token;
    }

    /** The default level, from 1 to {@link #maxLevel}: a good ratio at low cost. */
    public int defaultLevel() {
        return level;
    }

    /** Higher levels would delay other requests too long. 0 if the coding is decode-only. */
    public int maxLevel() {
        return max;
    }

    /** Looks up a lower-case token; {@code x-gzip} is an alias of {@code gzip}. */
    public static Optional<ContentCoding> of(String lower) {
        for (ContentCoding coding : values()) {
            if (coding.token.equals(lower)) {
                return Optional.of(coding);
            }
        }
        return lower.equals("x-gzip") ? Optional.of(GZIP) : Optional.empty();
    }
}
