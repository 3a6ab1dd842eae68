package io.weir.node.dataplane.exchange;

import io.weir.protocol.http.HeaderName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Searches the header lines that filters added to a request: immutable blocks of {@code Name: value\r\n}. */
final class AddedHeaderLines {
    private AddedHeaderLines() {}

    /** The header's values joined by commas, or null if absent. */
    static @Nullable String find(List<byte[]> blocks, HeaderName name) {
        String found = null;
        for (int i = 0; i < blocks.size(); i++) {
            byte[] block = blocks.get(i);
            for (int start = 0; start < block.length; start = end(block, start)) {
                int colon = colon(block, start);
                if (name.matches(block, start, colon)) {
                    String value = new String(
                                    block, colon + 1, end(block, start) - colon - 1, StandardCharsets.ISO_8859_1)
                            .strip();
                    found = found == null ? value : found + ", " + value;
                }
            }
        }
        return found;
    }

    /** Removes the header's lines. */
    static void drop(List<byte[]> blocks, HeaderName name) {
        for (int i = 0; i < blocks.size(); i++) {
            byte[] block = blocks.get(i);
            if (!has(block, name)) {
                continue;
            }
            ByteArrayOutputStream kept = new ByteArrayOutputStream(block.length);
            for (int start = 0; start < block.length; start = end(block, start)) {
                if (!name.matches(block, start, colon(block, start))) {
                    kept.write(block, start, end(block, start) - start);
                }
            }
            blocks.set(i, kept.toByteArray());
        }
    }

    private static boolean has(byte[] block, HeaderName name) {
        for (int start = 0; start < block.length; start = end(block, start)) {
            if (name.matches(block, start, colon(block, start))) {
                return true;
            }
        }
        return false;
    }

    private static int colon(byte[] block, int start) {
        int at = start;
        while (at < block.length && block[at] != ':') {
            at++;
        }
        return at;
    }

    private static int end(byte[] block, int start) {
        int at = start;
        while (at < block.length && block[at] != '\n') {
            at++;
        }
        return Math.min(at + 1, block.length);
    }

    static List<String> names(List<byte[]> blocks) {
        List<String> names = new ArrayList<>();
        for (byte[] block : blocks) {
            for (int start = 0; start < block.length; start = end(block, start)) {
                names.add(new String(block, start, colon(block, start) - start, StandardCharsets.ISO_8859_1));
            }
        }
        return names;
    }
}
