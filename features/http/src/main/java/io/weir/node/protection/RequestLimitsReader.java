package io.weir.node.protection;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code request-limits}. */
final class RequestLimitsReader {
    private static final String TYPE =
            "a media type without parameters: application/json, text/* or application/*+json";
    private static final String WORD = "[a-z0-9][a-z0-9!#$&^_.-]{0,126}";
    private static final Pattern TYPES =
            Pattern.compile(WORD + "/(\\*|\\*\\+" + WORD + "|" + WORD + "(\\+" + WORD + ")?)");
    private static final long MAX_BODY = 1L << 50;
    private static final int MAX_URI = 1024 * 1024;

    private RequestLimitsReader() {}

    static RequestLimits read(String name, MappingReader fields) {
        List<String> types = fields.about(
                        "The accepted types of bodies, such as `application/json`, `text/*` or"
                                + " `application/*+json`.",
                        "any type")
                .oneOrMore("content-types", ValueType.text("media type", RequestLimitsReader::type, TYPE));
        RequestLimits limits = new RequestLimits(
                name,
                fields.about("The largest body, as it is sent. For the decoded size of compressed"
                                + " bodies, see [decompress](reference/policies/decompress.md).")
                        .size("body", 0, 1, MAX_BODY),
                Math.toIntExact(fields.about("The greatest length of path and query together, in normal form.")
                        .size("uri", 0, 1, MAX_URI)),
                types,
                fields.about("Rejects bodies that have no type.", "`true` with `content-types`, otherwise `false`")
                        .flag("require-content-type", !types.isEmpty()));
        fields.end();
        if (fields.isEmptyList("content-types")) {
            fields.mistake("content-types", "is empty", "at least one media type, or omit the field");
        } else if (fields.isEmpty() || limits.isUnrestricted() && fields.has("require-content-type")) {
            String expected = "body, uri, content-types or require-content-type: true";
            fields.mistakes().add(fields.place(), "sets no limit", expected);
        }
        return limits;
    }

    private static Optional<String> type(String text) {
        String type = text.toLowerCase(Locale.ROOT);
        return ValueParsers.matching(TYPES, type);
    }
}
