package io.weir.node.compression;

import io.weir.config.model.ContentCoding;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.ValueType;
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
        List<ContentCoding> codings = fields.about("The encodings that may be used. The client's"
                        + " preference (`q`) decides first, and then this order.")
                .wordsOr("encodings", codings(Compress.CODINGS), Compress.CODINGS);
        List<String> types = fields.about(
                        "The types that are compressed, which may be patterns such as `text/*` and"
                                + " `application/*+json`. `application/grpc` is never compressed.",
                        "HTML, CSS, JavaScript, JSON, XML, CSV, Markdown,"
                                + " YAML, SVG, WebAssembly and uncompressed fonts")
                .wordsOr("types", ValueType.text("media type", CodingPolicyReader::mediaType, TYPE), Compress.TYPES);
        Compress compress = new Compress(
                name,
                codings,
                types,
                fields.about("Shorter responses are not compressed, if their length is known.")
                        .size("min-size", Compress.MIN_BYTES, 0, MAX_LEAST),
                fields.about("The level of each encoding. Higher levels give"
                                + " smaller responses and take more time.")
                        .child("level", LEVEL)
                        .map(of -> levels(of, codings))
                        .orElse(Map.of()));
        once(fields, "encodings", codings);
        some(fields, "types", types);
        fields.end();
        return compress;
    }

    private static Map<ContentCoding, Integer> levels(MappingReader fields, List<ContentCoding> codings) {
        Map<ContentCoding, Integer> levels = new EnumMap<>(ContentCoding.class);
        for (ContentCoding coding : Compress.CODINGS) {
            String field = coding.token();
            int level = fields.about("The level of `" + field + "`.")
                    .integer(field, coding.defaultLevel(), 1, coding.maxLevel());
            if (!fields.has(field)) {
                continue;
            }
            levels.put(coding, level);
            if (!codings.contains(coding)) {
                fields.mistake(field, "is not listed in encodings", "levels only for the listed encodings");
            }
        }
        fields.end();
        return levels;
    }

    static Decompress decompress(String name, MappingReader fields) {
        List<ContentCoding> codings = fields.about("The accepted encodings. A body may have up to three in a row.")
                .wordsOr("encodings", codings(Decompress.CODINGS), Decompress.CODINGS);
        Decompress decompress = new Decompress(
                name,
                codings,
                (int) fields.about("The largest body, both compressed and decoded.")
                        .size("max-size", Decompress.MAX_BYTES, MIN_SIZE, MAX_SIZE),
                fields.about("How many times larger than its compressed form a"
                                + " decoded body may be. The first 64 KiB are exempt.")
                        .integer("max-ratio", Decompress.MAX_RATIO, 2, MAX_RATIO));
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

    /** {@code x-gzip} is another name of {@code gzip}. */
    private static ValueType<ContentCoding> codings(List<ContentCoding> allowed) {
        ValueType<ContentCoding> named = ValueType.oneOf(allowed, ContentCoding::token);
        return named.also(new Syntax.Text("", "x-gzip"))
                .parsedBy(text -> ContentCoding.of(text).filter(allowed::contains), named.expected())
                .spelledBy(ContentCoding::token);
    }

    private static Optional<String> mediaType(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        return Optional.of(lower).filter(type -> MEDIA.matcher(type).matches());
    }
}
