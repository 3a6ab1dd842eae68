package io.weir.protocol.http;

import io.weir.protocol.http.value.MediaType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Editable header lines for deriving one response from another. Not thread-safe. */
public final class ResponseHeaderLines {
    private final List<Line> lines;

    /** @param name in lower case */
    private record Line(String name, String text) {}

    private ResponseHeaderLines(List<Line> lines) {
        this.lines = lines;
    }

    /** All headers in order. Hop-by-hop headers are dropped later, by the connection's writer. */
    public static ResponseHeaderLines of(ParsedResponse head) {
        HeaderTable fields = head.headers();
        byte[] buffer = head.buffer();
        List<Line> lines = new ArrayList<>(fields.count() + 2);
        for (int field = 0; field < fields.count(); field++) {
            lines.add(new Line(
                    Octets.latin1(buffer, fields.nameStart(field), fields.nameEnd(field))
                            .toLowerCase(Locale.ROOT),
                    Octets.latin1(buffer, fields.nameStart(field), fields.valueEnd(field))));
        }
        return new ResponseHeaderLines(lines);
    }

    /** Visits the name and value of each header that is not hop-by-hop, in order. */
    public static void forEachEndToEnd(ParsedResponse head, BiConsumer<String, String> visitor) {
        HeaderTable headers = head.headers();
        for (int i = 0; i < headers.count(); i++) {
            if (!KnownHeader.isHopByHop(headers.known(i)) && !headers.isNamedByConnection(i)) {
                visitor.accept(
                        Octets.latin1(head.buffer(), headers.nameStart(i), headers.nameEnd(i)),
                        Octets.latin1(head.buffer(), headers.valueStart(i), headers.valueEnd(i)));
            }
        }
    }

    /** The header's first value, or null. Lookups in this class take lower-case names. */
    public @Nullable String value(String name) {
        for (Line line : lines) {
            if (line.name().equals(name)) {
                return value(line);
            }
        }
        return null;
    }

    /** The header's comma-joined values, or null. */
    public @Nullable String joined(String name) {
        StringBuilder all = new StringBuilder();
        int count = 0;
        for (Line line : lines) {
            if (line.name().equals(name)) {
                all.append(count++ == 0 ? "" : ", ").append(value(line));
            }
        }
        return count == 0 ? null : all.toString();
    }

    private static String value(Line line) {
        return line.text().substring(line.text().indexOf(':') + 1).strip();
    }

    /** Removes the headers. */
    public boolean isEventStream() {
        String type = value("content-type");
        return type != null && MediaType.essence(type).equals("text/event-stream");
    }

    public ResponseHeaderLines drop(String... names) {
        List<String> dropped = List.of(names);
        lines.removeIf(line -> dropped.contains(line.name()));
        return this;
    }

    /** Appends a header. {@code name} keeps its case; the value must not contain line breaks. */
    public ResponseHeaderLines add(String name, String value) {
        lines.add(new Line(name.toLowerCase(Locale.ROOT), name + ": " + value));
        return this;
    }

    /** Replaces all headers with this name. */
    public ResponseHeaderLines set(String name, String value) {
        return drop(name.toLowerCase(Locale.ROOT)).add(name, value);
    }

    /**
     * Prepares for a different body: removes length, framing, digest and range headers, and weakens the entity tag (RFC
     * 9110 §8.8.1).
     */
    public ResponseHeaderLines onBodyReplaced() {
        return drop("content-length", "transfer-encoding", "accept-ranges", "content-md5", "digest")
                .drop("content-digest", "repr-digest", "content-range")
                .weakTag();
    }

    /** Weakens a strong entity tag. */
    public ResponseHeaderLines weakTag() {
        String tag = value("etag");
        return tag == null || !tag.startsWith("\"") ? this : set("ETag", "W/" + tag);
    }

    /** Whether {@code Vary} covers the request header. */
    public boolean varies(String field) {
        String vary = joined("vary");
        if (vary == null) {
            return false;
        }
        for (String name : vary.split(",", -1)) {
            if (name.strip().equals("*") || name.strip().equalsIgnoreCase(field)) {
                return true;
            }
        }
        return false;
    }

    /** Adds the request header to {@code Vary}. */
    public ResponseHeaderLines vary(String field) {
        return varies(field) ? this : add("Vary", field);
    }

    /** Whether {@code Cache-Control} has the directive, {@code directive} in lower case. */
    public boolean hasDirective(String directive) {
        String control = joined("cache-control");
        if (control == null) {
            return false;
        }
        for (String one : control.split(",", -1)) {
            if (one.strip().toLowerCase(Locale.ROOT).equals(directive)) {
                return true;
            }
        }
        return false;
    }

    /** The lines, each with CR LF. */
    public byte[] bytes() {
        StringBuilder all = new StringBuilder(256);
        for (Line line : lines) {
            all.append(line.text()).append("\r\n");
        }
        return all.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
