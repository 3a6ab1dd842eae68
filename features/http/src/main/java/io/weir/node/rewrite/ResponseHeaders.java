package io.weir.node.rewrite;

import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.EntityTags;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An ordered, editable list of response headers, without hop-by-hop ones. */
public final class ResponseHeaders {
    private static final Set<String> CONTENT_HEADERS =
            Set.of("content-length", "content-digest", "content-md5", "digest", "repr-digest", "accept-ranges");

    private record Line(String name, String value) {
        boolean is(String other) {
            return name.equalsIgnoreCase(other);
        }
    }

    private final List<Line> lines = new ArrayList<>();

    public static ResponseHeaders of(ParsedResponse head) {
        ResponseHeaders all = new ResponseHeaders();
        ResponseHeaderLines.forEachEndToEnd(head, all::add);
        return all;
    }

    /** The comma-joined values, or null. */
    public @Nullable String value(String name) {
        StringBuilder all = null;
        for (Line line : lines) {
            if (line.is(name)) {
                all = all == null ? new StringBuilder() : all.append(", ");
                all.append(line.value);
            }
        }
        return all == null ? null : all.toString();
    }

    public void remove(String name) {
        lines.removeIf(line -> line.is(name));
    }

    /** Replaces all headers with this name. */
    public void set(String name, String value) {
        remove(name);
        add(name, value);
    }

    /** Removes headers that describe the original bytes and weakens the entity tag (RFC 9110 §8.8.1). */
    public void onBodyReplaced() {
        lines.removeIf(line -> CONTENT_HEADERS.stream().anyMatch(line::is));
        String tag = value("etag");
        if (tag != null && EntityTags.isStrong(tag)) {
            set("ETag", EntityTags.weaken(tag));
        }
    }

    /** Renames simultaneously, from old name to new. If the old header is present, it replaces the new one. */
    void rename(Map<String, String> renamed) {
        Map<String, String> present = new HashMap<>();
        renamed.forEach((from, to) -> {
            if (lines.stream().anyMatch(line -> line.is(from))) {
                present.put(from.toLowerCase(Locale.ROOT), to);
            }
        });
        if (present.isEmpty()) {
            return;
        }
        lines.removeIf(line -> !present.containsKey(line.name.toLowerCase(Locale.ROOT))
                && present.values().stream().anyMatch(line.name::equalsIgnoreCase));
        lines.replaceAll(line -> {
            String to = present.get(line.name.toLowerCase(Locale.ROOT));
            return to == null ? line : new Line(to, line.value);
        });
    }

    public void add(String name, String value) {
        lines.add(new Line(name, value));
    }

    /** CRLF-terminated lines. */
    public byte[] bytes() {
        StringBuilder all = new StringBuilder();
        for (Line line : lines) {
            all.append(line.name).append(": ").append(line.value).append("\r\n");
        }
        return all.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
