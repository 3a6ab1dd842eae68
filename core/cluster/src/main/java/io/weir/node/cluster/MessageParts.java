package io.weir.node.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Splits lists into parts that each fit in one cluster message. Artery silently drops messages larger than {@code
 * maximum-frame-size} (256 KiB).
 */
public final class MessageParts {
    /** The budget for items; the rest of the frame is for the envelope. */
    public static final int MAX_BYTES = 224 * 1024;

    /** CBOR overhead per item: field names, numbers and framing. */
    private static final int FIELDS = 80;

    private MessageParts() {}

    /** In order; one empty part if there are no items. */
    public static <T> List<List<T>> of(List<T> items, ToIntFunction<T> textBytes) {
        return of(items, MAX_BYTES, textBytes);
    }

    /** With a smaller budget. */
    public static <T> List<List<T>> of(List<T> items, int maxBytes, ToIntFunction<T> textBytes) {
        List<List<T>> parts = new ArrayList<>();
        int from = 0;
        do {
            int to = end(items, from, maxBytes, textBytes);
            parts.add(List.copyOf(items.subList(from, to)));
            from = to;
        } while (from < items.size());
        return parts;
    }

    /** The first items, as many as fit. */
    public static <T> List<T> first(List<T> items, ToIntFunction<T> textBytes) {
        return List.copyOf(items.subList(0, end(items, 0, MAX_BYTES, textBytes)));
    }

    private static <T> int end(List<T> items, int from, int maxBytes, ToIntFunction<T> textBytes) {
        long bytes = 0;
        int to = from;
        while (to < items.size()) {
            bytes += FIELDS + textBytes.applyAsInt(items.get(to));
            if (bytes > maxBytes && to > from) {
                return to;
            }
            to++;
        }
        return to;
    }

    /** An upper bound on the text's UTF-8 length. */
    public static int bytes(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            bytes += character < 0x80 ? 1 : character < 0x800 ? 2 : 3;
        }
        return bytes;
    }
}
