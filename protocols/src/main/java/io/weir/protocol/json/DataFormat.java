package io.weir.protocol.json;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.json.JsonMapper;

/**
 * Turns records and trees into bytes, and back. Jackson's exceptions are unchecked, so {@code read} throws an {@link IOException} for
 * input that may be malformed, and the compiler finds a caller that forgets it. {@code decode} is for what Weir has written itself.
 * Messages may quote the input. Thread-safe.
 */
public final class DataFormat {
    /** Unknown fields are ignored and missing ones are empty, so that neighbouring releases read each other's records. */
    public static final DataFormat JSON = new DataFormat(builder(JsonMapper.builder(JsonFactories.PLAIN)));

    /** For what people send: a repeated name, or text after the value, would be lost in silence. */
    public static final DataFormat STRICT_JSON = new DataFormat(builder(JsonMapper.builder(JsonFactories.PLAIN))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS));

    /** Keeps all digits of numbers. */
    public static final DataFormat EXACT_JSON = new DataFormat(builder(JsonMapper.builder(JsonFactories.PLAIN))
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES));

    private final ObjectMapper mapper;

    public DataFormat(MapperBuilder<?, ?> settings) {
        mapper = settings.build();
    }

    /** Adds the settings that all formats share. */
    public static <B extends MapperBuilder<?, B>> B builder(B format) {
        return format.disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .disable(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .enable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
    }

    /** For streams of values. The caller must catch {@link JacksonException}. */
    public ObjectMapper mapper() {
        return mapper;
    }

    /** @throws UncheckedIOException if the format cannot have the value, as CBOR cannot have a lone surrogate */
    public byte[] bytes(@Nullable Object value) {
        return trusted(() -> mapper.writeValueAsBytes(value));
    }

    public String text(@Nullable Object value) {
        return mapper.writeValueAsString(value);
    }

    public JsonNode tree(Object value) {
        return mapper.valueToTree(value);
    }

    public <T> T read(byte[] bytes, Class<T> type) throws IOException {
        return checked(() -> mapper.readValue(bytes, type));
    }

    public <T> T read(String text, Class<T> type) throws IOException {
        return checked(() -> mapper.readValue(text, type));
    }

    /** Empty input gives a missing node. */
    public JsonNode readTree(byte[] bytes) throws IOException {
        return checked(() -> mapper.readTree(bytes));
    }

    public JsonNode readTree(String text) throws IOException {
        return checked(() -> mapper.readTree(text));
    }

    /** @throws UncheckedIOException if the bytes are damaged */
    public <T> T decode(byte[] bytes, Class<T> type) {
        return trusted(() -> mapper.readValue(bytes, type));
    }

    public <T> T decode(String text, Class<T> type) {
        return trusted(() -> mapper.readValue(text, type));
    }

    public JsonNode decodeTree(byte[] bytes) {
        return trusted(() -> mapper.readTree(bytes));
    }

    public JsonNode decodeTree(String text) {
        return trusted(() -> mapper.readTree(text));
    }

    /** Runs other calls of Jackson that read input. */
    public static <T> T checked(Supplier<T> reading) throws IOException {
        try {
            return reading.get();
        } catch (JacksonException e) {
            throw new IOException(e.getOriginalMessage(), e);
        }
    }

    private static <T> T trusted(Supplier<T> reading) {
        try {
            return checked(reading);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
