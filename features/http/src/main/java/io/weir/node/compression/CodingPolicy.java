package io.weir.node.compression;

import io.weir.config.model.ContentCoding;
import io.weir.config.model.Policy;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A policy that changes the content coding of bodies. */
public sealed interface CodingPolicy extends Policy {
    /**
     * Compresses responses for clients that accept it.
     *
     * @param codings in order of preference
     * @param types lower-case media types: {@code type/subtype}, {@code type/*} or {@code type/*+suffix}
     * @param leastBytes responses with a smaller declared length are not compressed
     * @param levels per coding, from 1 to {@link ContentCoding#maxLevel}
     */
    record Compress(
            String name,
            List<ContentCoding> codings,
            List<String> types,
            long leastBytes,
            Map<ContentCoding, Integer> levels)
            implements CodingPolicy {
        public static final List<ContentCoding> CODINGS =
                List.of(ContentCoding.BROTLI, ContentCoding.ZSTD, ContentCoding.GZIP);
        public static final long MIN_BYTES = 1024;

        /** Textual media types. */
        public static final List<String> TYPES = List.of(
                "text/html",
                "text/css",
                "text/plain",
                "text/javascript",
                "text/xml",
                "text/csv",
                "text/markdown",
                "text/yaml",
                "application/json",
                "application/*+json",
                "application/javascript",
                "application/xml",
                "application/*+xml",
                "application/yaml",
                "application/x-ndjson",
                "application/wasm",
                "image/svg+xml",
                "font/ttf",
                "font/otf");

        public Compress {
            codings = List.copyOf(codings);
            types = List.copyOf(types);
            Map<ContentCoding, Integer> all = new EnumMap<>(ContentCoding.class);
            for (ContentCoding coding : codings) {
                all.put(coding, levels.getOrDefault(coding, coding.defaultLevel()));
            }
            levels = Collections.unmodifiableMap(all);
        }
    }

    /**
     * Decompresses request bodies for backends and other policies.
     *
     * @param codings the accepted codings
     * @param mostBytes limit on the decompressed size
     * @param mostRatio limit on the compression ratio, enforced after a few kilobytes
     */
    record Decompress(String name, List<ContentCoding> codings, int mostBytes, int mostRatio) implements CodingPolicy {
        public static final List<ContentCoding> CODINGS = List.of(ContentCoding.values());
        public static final int MAX_BYTES = 1024 * 1024;
        public static final int MAX_RATIO = 100;

        public Decompress {
            codings = List.copyOf(codings);
        }
    }
}
