package io.weir.policy.api.support;

import io.weir.config.model.Variable;
import io.weir.protocol.http.value.PercentEncoding;
import org.jspecify.annotations.Nullable;

/** The context of a template value, which determines its encoding. */
public enum Landing {
    /** One path segment; a wildcard suffix may span several. */
    SEGMENT,
    /** A value that is encoded when it is appended to a query. */
    QUERY,
    FIELD,
    /** A URL header such as {@code Location}, where a value is part of a segment or query. */
    URL,
    /** A JSON string, escaped on serialization. */
    TEXT;

    /** Null if the value is invalid in this context. */
    @Nullable
    String spell(Variable.Kind kind, String value) {
        return switch (this) {
            case QUERY -> value;
            case TEXT -> Escapes.text(value);
            case FIELD -> Escapes.field(value);
            case SEGMENT -> kind == Variable.Kind.PATH_REST ? value : percent(value);
            case URL -> isUrl(kind) ? Escapes.field(value) : percent(value);
        };
    }

    /** The text around the variables, as bytes. */
    String literal(String text) {
        return this == TEXT ? text : Escapes.bytes(text);
    }

    private static String percent(String value) {
        StringBuilder out = new StringBuilder(value.length() + 16);
        PercentEncoding.encodeBytes(out, value, PercentEncoding.UNRESERVED);
        return out.toString();
    }

    /** Whether the value is inserted into URLs unescaped, because clients do not control it. */
    private static boolean isUrl(Variable.Kind kind) {
        return kind == Variable.Kind.RESPONSE_HEADER
                || kind == Variable.Kind.REQUEST_HOST
                || kind == Variable.Kind.REQUEST_PATH
                || kind == Variable.Kind.PATH_REST;
    }
}
