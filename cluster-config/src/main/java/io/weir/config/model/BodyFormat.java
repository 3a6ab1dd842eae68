package io.weir.config.model;

import java.util.Locale;
import java.util.Optional;

/** The serialization format of a body. Media types map to one by name or suffix (RFC 6839). */
public enum BodyFormat {
    JSON,
    /** One JSON value per line: an array that can be streamed. */
    NDJSON,
    XML,
    YAML,
    CBOR,
    MSGPACK,
    FORM,
    CSV;

    /** Looks up {@code type/subtype}, ignoring case; empty if unsupported. */
    public static Optional<BodyFormat> of(String essence) {
        String type = essence.toLowerCase(Locale.ROOT);
        BodyFormat named = switch (type) {
            case "application/json", "text/json" -> JSON;
            case "application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-jsonlines" -> NDJSON;
            case "application/xml", "text/xml" -> XML;
            case "application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml" -> YAML;
            case "application/cbor" -> CBOR;
            case "application/msgpack", "application/x-msgpack", "application/vnd.msgpack" -> MSGPACK;
            case "application/x-www-form-urlencoded" -> FORM;
            case "text/csv" -> CSV;
            default -> null;
        };
        return Optional.ofNullable(named).or(() -> bySuffix(type.substring(type.lastIndexOf('+') + 1), type));
    }

    /** Whether the type is opaque content without addressable members, such as an image or archive. */
    public static boolean isFile(String essence) {
        return switch (essence.substring(0, essence.indexOf('/'))) {
            case "image", "audio", "video", "font", "model" -> true;
            case "application" -> of(essence).isEmpty() && !essence.contains("json") && !essence.contains("graphql");
            default -> false;
        };
    }

    private static Optional<BodyFormat> bySuffix(String suffix, String type) {
        if (suffix.length() == type.length()) {
            return Optional.empty();
        }
        return switch (suffix) {
            case "json" -> Optional.of(JSON);
            case "xml" -> Optional.of(XML);
            case "yaml" -> Optional.of(YAML);
            case "cbor" -> Optional.of(CBOR);
            default -> Optional.empty();
        };
    }
}
