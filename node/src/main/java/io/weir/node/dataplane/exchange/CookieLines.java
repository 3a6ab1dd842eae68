package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.loop.HeadBytes;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.FieldTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Rewrites {@code Cookie} headers, only for requests from which filters drop cookies. */
final class CookieLines {
    static final FieldName COOKIE = FieldName.of("cookie");
    private static final byte[] LINE = Octets.ascii("Cookie: ");
    private static final byte[] BETWEEN = Octets.ascii("; ");

    private CookieLines() {}

    /** Whether this is a {@code Cookie} header that {@link #write} rewrites and so must not be copied. */
    static boolean edits(byte[] buffer, FieldTable fields, int field, RequestChanges changes) {
        return !changes.droppedCookies.isEmpty()
                && COOKIE.matches(buffer, fields.nameStart(field), fields.nameEnd(field));
    }

    static void write(HeadBytes out, ParsedRequest request, RouteSheet sheet, RequestChanges changes) {
        if (changes.droppedCookies.isEmpty()) {
            return;
        }
        FieldTable fields = request.fields();
        byte[] buffer = request.buffer();
        for (int field = 0; field < fields.count(); field++) {
            if (edits(buffer, fields, field, changes)
                    && !fields.isNamedByConnection(field)
                    && !sheet.removesFromRequest(buffer, fields, field)
                    && !RequestWriter.isDropped(buffer, fields, field, changes.droppedFields)) {
                line(out, buffer, fields.valueStart(field), fields.valueEnd(field), changes.droppedCookies);
            }
        }
    }

    /** The value of a {@code Cookie} header without the dropped cookies; may be empty. */
    static String kept(Exchange exchange, int field) {
        ParsedRequest request = exchange.request;
        HeadBytes scratch = exchange.loop.headBytes().clear();
        line(
                scratch,
                request.buffer(),
                request.valueStart(field),
                request.valueEnd(field),
                exchange.changes.droppedCookies);
        int end = Math.max(LINE.length, scratch.length() - 2); // without CRLF
        return scratch.length() == 0
                ? ""
                : new String(scratch.bytes(), LINE.length, end - LINE.length, StandardCharsets.ISO_8859_1);
    }

    private static void line(HeadBytes out, byte[] buffer, int start, int end, List<String> dropped) {
        boolean began = false;
        int from = start;
        while (from < end) {
            int to = from;
            while (to < end && buffer[to] != ';') {
                to++;
            }
            int first = from;
            while (first < to && isSpace(buffer[first])) {
                first++;
            }
            if (first < to && !isDropped(buffer, first, to, dropped)) {
                out.add(began ? BETWEEN : LINE).add(buffer, first, to);
                began = true;
            }
            from = to + 1;
        }
        if (began) {
            out.line();
        }
    }

    /** Matches the name before the equals sign, ignoring trailing spaces as lenient backends do. */
    private static boolean isDropped(byte[] buffer, int start, int end, List<String> dropped) {
        int nameEnd = start;
        while (nameEnd < end && buffer[nameEnd] != '=') {
            nameEnd++;
        }
        while (nameEnd > start && isSpace(buffer[nameEnd - 1])) {
            nameEnd--;
        }
        for (int i = 0; i < dropped.size(); i++) {
            if (is(buffer, start, nameEnd, dropped.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean is(byte[] buffer, int start, int end, String name) {
        if (end - start != name.length()) {
            return false;
        }
        for (int i = start; i < end; i++) {
            if (buffer[i] != name.charAt(i - start)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t';
    }
}
