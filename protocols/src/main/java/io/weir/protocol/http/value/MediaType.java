package io.weir.protocol.http.value;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A media type with its charset (RFC 9110 §8.3).
 *
 * @param essence {@code type/subtype} in lower case
 * @param charset lower case, or empty
 */
public record MediaType(String essence, String charset) {
    private static final HeaderName FIELD = HeaderName.of("content-type");

    /** Null if the header is absent, repeated or malformed. */
    public static @Nullable MediaType of(RequestHead head) {
        int field = head.indexOf(FIELD, 0);
        if (field < 0 || head.indexOf(FIELD, field + 1) >= 0) {
            return null;
        }
        return parse(head.text(head.valueStart(field), head.valueEnd(field)));
    }

    /** Strips parameters and lower-cases, without validating. */
    public static String essence(String text) {
        int semicolon = text.indexOf(';');
        return (semicolon < 0 ? text : text.substring(0, semicolon)).strip().toLowerCase(Locale.ROOT);
    }

    /** Null when it is malformed. */
    public static @Nullable MediaType parse(String text) {
        int semicolon = text.indexOf(';');
        String essence = essence(text);
        int slash = essence.indexOf('/');
        boolean good = slash > 0
                && Octets.isToken(essence.substring(0, slash))
                && Octets.isToken(essence.substring(slash + 1));
        String charset = !good ? null : semicolon < 0 ? "" : charset(text.substring(semicolon + 1));
        return charset == null ? null : new MediaType(essence, charset);
    }

    /**
     * The type by which clients read a response: the last one of a repeated header, without its parameters if those are malformed (WHATWG
     * Fetch, "extract a MIME type"). A rule that hides data has to read the response in the same way.
     *
     * @param joined the lines of {@code Content-Type}, joined with commas
     */
    public static String ofResponse(String joined) {
        String last = joined;
        byte[] bytes = joined.getBytes(StandardCharsets.ISO_8859_1);
        int start = 0;
        while (start < bytes.length) {
            int end = WeightedList.memberEnd(bytes, start, bytes.length);
            String one = joined.substring(start, end).strip();
            last = parse(essence(one)) == null ? last : one;
            start = end + 1;
        }
        return parse(last) == null ? essence(last) : last;
    }

    /** Null if the parameters are malformed. */
    private static @Nullable String charset(String parameters) {
        String charset = "";
        for (String parameter : parameters.split(";", -1)) {
            String stripped = parameter.strip();
            int equals = stripped.indexOf('=');
            if (stripped.isEmpty()) {
                continue;
            }
            if (equals <= 0 || !Octets.isToken(stripped.substring(0, equals))) {
                return null;
            }
            if (stripped.substring(0, equals).equalsIgnoreCase("charset")) {
                String named = unquoted(stripped.substring(equals + 1)).toLowerCase(Locale.ROOT);
                if (!charset.isEmpty() && !charset.equals(named)) {
                    return null;
                }
                charset = named;
            }
        }
        return charset;
    }

    private static String unquoted(String value) {
        boolean quoted = value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"");
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    /** Whether it is a JSON type (RFC 6839 §3.1) in a charset that can be read. Clients send others than UTF-8, despite RFC 8259 §8.1. */
    public boolean isJson() {
        return !essence.equals("text/json") && isJsonText();
    }

    /** Like {@link #isJson}, but also accepts {@code text/json}. */
    public boolean isJsonText() {
        return namesJson() && hasKnownCharset();
    }

    /** Like {@link #isJsonText}, in any charset. */
    public boolean namesJson() {
        return essence.equals("application/json") || essence.equals("text/json") || essence.endsWith("+json");
    }

    /** Whether it is a form (WHATWG URL, urlencoded) in a charset that can be read. */
    public boolean isForm() {
        return essence.equals("application/x-www-form-urlencoded") && Charsets.ofForm(charset) != null;
    }

    /** True unless another charset is declared. */
    public boolean isUtf8() {
        return Charsets.isUtf8(charset);
    }

    private boolean hasKnownCharset() {
        return Charsets.of(charset) != null;
    }

    /** A {@code Content-Type} for the same text in UTF-8. JSON needs no charset for that (RFC 8259 §11). */
    public static String inUtf8(String field) {
        MediaType type = parse(field);
        if (type == null || type.isUtf8()) {
            return field;
        }
        StringJoiner kept = new StringJoiner(";");
        for (String part : field.split(";", -1)) {
            if (!part.strip().toLowerCase(Locale.ROOT).startsWith("charset=")) {
                kept.add(part);
            }
        }
        return type.isJsonText() ? kept.toString() : kept + "; charset=utf-8";
    }
}
