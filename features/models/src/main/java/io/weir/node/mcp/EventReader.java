package io.weir.node.mcp;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes the data out of a stream of events (HTML, "Server-sent events"), so that it can be replaced. Not thread-safe. */
final class EventReader {
    /** The UTF-8 byte order mark, as ISO-8859-1. */
    private static final String BOM = "\u00ef\u00bb\u00bf";

    private ByteArrayOutputStream line = new ByteArrayOutputStream();
    private @Nullable StringBuilder data;
    private boolean begun;
    private boolean afterReturn;

    /**
     * Reads one byte.
     *
     * @param passed gets comments, the other fields and the ends of events without data, as lines
     * @return the data of an event that this byte completes, or null
     */
    byte @Nullable [] take(byte next, Consumer<byte[]> passed) {
        boolean endsCrLf = afterReturn && next == '\n';
        afterReturn = next == '\r';
        if (next != '\r' && next != '\n') {
            line.write(next);
            return null;
        }
        return endsCrLf ? null : endLine(passed);
    }

    private byte @Nullable [] endLine(Consumer<byte[]> passed) {
        String whole = line.toString(StandardCharsets.ISO_8859_1);
        String text = !begun && whole.startsWith(BOM) ? whole.substring(BOM.length()) : whole;
        line = new ByteArrayOutputStream(); // a stream may last long after one large event
        begun = true;
        if (text.isEmpty() && data != null) {
            byte[] complete = data.toString().getBytes(StandardCharsets.ISO_8859_1);
            data = null;
            return complete;
        }
        int colon = text.indexOf(':');
        String field = colon < 0 ? text : text.substring(0, colon);
        switch (field) {
            case "data" -> {
                int start = colon < 0 ? text.length() : text.startsWith(" ", colon + 1) ? colon + 2 : colon + 1;
                data = (data == null ? new StringBuilder() : data.append('\n')).append(text, start, text.length());
            }
            case "", "event", "id", "retry" -> passed.accept((text + "\n").getBytes(StandardCharsets.ISO_8859_1));
            default -> {} // clients ignore it
        }
        return null;
    }

    /** The number of bytes that are held back. */
    int held() {
        return line.size() + (data == null ? 0 : data.length());
    }

    /** The lines that complete an event with this data. */
    static byte[] event(byte[] data) {
        String text = new String(data, StandardCharsets.ISO_8859_1);
        return ("data: " + text.replace("\n", "\ndata: ") + "\n\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
