package io.weir.protocol.http;

import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.PartialContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Editable header lines for deriving one response from another. Not thread-safe. */
public final class ResponseHeaderLines {
    private final List<Line> lines;

    /** A range of {@code bytes}, without the line end. Texts are made only of the headers that are read. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Line(byte[] bytes, int start, int colon, int end) {
        boolean hasName(byte[] lower) {
            return Octets.equalsIgnoreCase(bytes, start, colon, lower);
        }

        String value() {
            return Octets.latin1(bytes, colon + 1, end).strip();
        }
    }

    private ResponseHeaderLines(List<Line> lines) {
        this.lines = lines;
    }

    /** All headers in order. Hop-by-hop headers are dropped later, by the connection's writer. */
    public static ResponseHeaderLines of(ParsedResponse head) {
        HeaderTable fields = head.headers();
        byte[] buffer = Arrays.copyOf(head.buffer(), fields.end());
        List<Line> lines = new ArrayList<>(fields.count() + 8);
        for (int field = 0; field < fields.count(); field++) {
            lines.add(new Line(buffer, fields.nameStart(field), fields.nameEnd(field), fields.valueEnd(field)));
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
        byte[] lower = Octets.ascii(name);
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).hasName(lower)) {
                return lines.get(i).value();
            }
        }
        return null;
    }

    /** The header's comma-joined values, or null. */
    public @Nullable String joined(String name) {
        byte[] lower = Octets.ascii(name);
        StringJoiner all = null;
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).hasName(lower)) {
                all = (all == null ? new StringJoiner(", ") : all)
                        .add(lines.get(i).value());
            }
        }
        return all == null ? null : all.toString();
    }

    public boolean isEventStream() {
        String type = value("content-type");
        return type != null && MediaType.essence(type).equals("text/event-stream");
    }

    /** Removes the headers. */
    public ResponseHeaderLines drop(String... names) {
        for (String name : names) {
            byte[] lower = Octets.ascii(name);
            lines.removeIf(line -> line.hasName(lower));
        }
        return this;
    }

    /** Appends a header. {@code name} keeps its case; the value must not contain line breaks. */
    public ResponseHeaderLines add(String name, String value) {
        byte[] line = (name + ": " + value).getBytes(StandardCharsets.ISO_8859_1);
        lines.add(new Line(line, 0, name.length(), line.length));
        return this;
    }

    /** Replaces all headers with this name. */
    public ResponseHeaderLines set(String name, String value) {
        return drop(name.toLowerCase(Locale.ROOT)).add(name, value);
    }

    /**
     * Prepares for a different body: removes length, framing, digest and byte range headers, and weakens the entity tag (RFC
     * 9110 §8.8.1).
     */
    public ResponseHeaderLines onBodyReplaced() {
        String range = value("content-range");
        if (range != null && PartialContent.countsBytes(range)) {
            drop("content-range");
        }
        return drop("content-length", "transfer-encoding", "accept-ranges", "content-md5", "digest")
                .drop("content-digest", "repr-digest")
                .weakTag();
    }

    /** Weakens a strong entity tag; see {@link EntityTags}. */
    public ResponseHeaderLines weakTag() {
        String tag = value("etag");
        return tag == null || !EntityTags.isStrong(tag) ? this : set("ETag", EntityTags.weaken(tag));
    }

    /**
     * Gives a 304 the tag of the copy that it confirms.
     *
     * @param held {@code If-None-Match} as the client sent it
     * @return whether the client holds a copy with that tag
     */
    public boolean confirmHeldTag(@Nullable String held) {
        String tag = value("etag");
        String known = tag == null ? null : EntityTags.held(held, tag, EntityTags::restore);
        if (known != null && !known.equals(tag)) {
            set("ETag", known);
        }
        return known != null;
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
        int size = 0;
        for (int i = 0; i < lines.size(); i++) {
            size += lines.get(i).end - lines.get(i).start + 2;
        }
        byte[] all = new byte[size];
        for (int i = 0, at = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            System.arraycopy(line.bytes, line.start, all, at, line.end - line.start);
            at += line.end - line.start;
            all[at++] = '\r';
            all[at++] = '\n';
        }
        return all;
    }
}
