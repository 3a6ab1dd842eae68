package io.weir.node.compression;

import io.weir.config.model.ContentCoding;
import io.weir.config.parse.MappingReader;
import io.weir.node.compression.CodingPolicy.Compress;
import io.weir.node.compression.CodingPolicy.Decompress;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code compress} and {@code decompress}. */
final class CodingPolicyReader {
    private static final String ENCODINGS = "br, zstd or gzip";
    private static final String TYPE = "a media type such as application/json, text/* or application/*+json";
    private static final String LEVEL = "a mapping such as { gzip: 5, br: 4 }";
    private static final String TOKEN = "[a-z0-9][a-z0-9!#$&^_.-]{0,60}";
    private static final Pattern MEDIA =
            Pattern.compile(TOKEN + "/(?:\\*|(?:\\*\\+)?" + TOKEN + "(?:\\+" + TOKEN + ")*)");
    private static final long MAX_LEAST = 1 << 30;
    private static final long MIN_SIZE = 1024;
    private static final long MAX_SIZE = 256 << 20;
    private static final int MAX_RATIO = 100_000;

    private CodingPolicyReader() {}

    static Compress compress(String name, MappingReader fields) {
        List<ContentCoding> codings = fields.has("encodings")
                ? fields.words("encodings", ENCODINGS, CodingPolicyReader::compressing)
                : Compress.CODINGS;
        List<String> types =
                fields.has("types") ? fields.words("types", TYPE, CodingPolicyReader::mediaType) : Compress.TYPES;
        Compress compress = new Compress(
                name,
                codings,
                types,
                fields.size("min-size", Compress.MIN_BYTES, 0, MAX_LEAST),
                fields.child("level", LEVEL).map(of -> levels(of, codings)).orElse(Map.of()));
        once(fields, "encodings", codings);
        some(fields, "types", types);
        fields.end();
        return compress;
    }

    private static Map<ContentCoding, Integer> levels(MappingReader fields, List<ContentCoding> codings) {
        Map<ContentCoding, Integer> levels = new EnumMap<>(ContentCoding.class);
        for (ContentCoding coding : Compress.CODINGS) {
            String field = coding.token();
            if (!fields.has(field)) {
                continue;
            }
            levels.put(coding, fields.integer(field, coding.defaultLevel(), 1, coding.maxLevel()));
            if (!codings.contains(coding)) {
                fields.mistake(field, "is not listed in encodings", "levels only for the listed encodings");
            }
        }
        fields.end();
        return levels;
    }

    static Decompress decompress(String name, MappingReader fields) {
        List<ContentCoding> codings = fields.has("encodings")
                ? fields.words("encodings", "gzip, deflate, br or zstd", ContentCoding::of)
                : Decompress.CODINGS;
        Decompress decompress = new Decompress(
                name,
                codings,
                (int) fields.size("max-size", Decompress.MAX_BYTES, MIN_SIZE, MAX_SIZE),
                fields.integer("max-ratio", Decompress.MAX_RATIO, 2, MAX_RATIO));
        once(fields, "encodings", codings);
        fields.end();
        return decompress;
    }

    private static void once(MappingReader fields, String field, List<ContentCoding> codings) {
        some(fields, field, codings);
        if (codings.stream().distinct().count() != codings.size()) {
            fields.mistake(field, "has an encoding twice", "each once");
        }
    }

    private static void some(MappingReader fields, String field, List<?> all) {
        if (fields.isEmptyList(field) && all.isEmpty()) {
            fields.mistake(field, "is empty", "at least one, or omit the field for the defaults");
        }
    }

    private static Optional<ContentCoding> compressing(String text) {
        return ContentCoding.of(text).filter(coding -> coding.maxLevel() > 0);
    }

    private static Optional<String> mediaType(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        return Optional.of(lower).filter(type -> MEDIA.matcher(type).matches());
    }
}
