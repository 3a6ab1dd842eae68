package io.weir.node.audit;

import io.weir.protocol.admin.AuditReport.Entry;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * An entry as a JSON line. The last field is the hash of everything before it, which includes the hash of the node's
 * previous entry. Altering or removing a line requires rewriting all later ones on every node.
 */
final class AuditLine {
    /** The previous hash of a node's first entry. */
    static final String INITIAL_HASH = "0".repeat(64);

    private static final String HASH = ",\"hash\":\"";
    private static final int END_LENGTH = HASH.length() + 64 + 2;

    private AuditLine() {}

    /** @param entry without a hash */
    static String of(Entry entry) {
        String text = DataFormat.JSON.text(entry);
        String body = text.substring(0, text.length() - 1);
        return body + HASH + Sha256.hex(body) + "\"}";
    }

    /** @param line of {@link #of} */
    static String hash(String line) {
        return line.substring(line.length() - END_LENGTH + HASH.length(), line.length() - 2);
    }

    /** Empty if the line is malformed or its hash does not match. */
    static Optional<Entry> read(String line) {
        try {
            Entry entry = DataFormat.JSON.read(line, Entry.class);
            int end = line.length() - END_LENGTH;
            boolean whole = end > 0 && line.startsWith(HASH, end);
            return whole && Sha256.hex(line.substring(0, end)).equals(entry.hash())
                    ? Optional.of(entry)
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The length of a file's content without a last line whose write has not ended. */
    static int completeBytes(byte[] content) {
        int end = content.length;
        while (end > 0 && content[end - 1] != '\n') {
            end--;
        }
        return end;
    }

    static List<String> completeLines(byte[] content) {
        return new String(content, 0, completeBytes(content), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    /** Zero-based index of the first line that was altered or breaks the chain, or -1. */
    static int firstBroken(List<String> lines) {
        String previous = "";
        for (int i = 0; i < lines.size(); i++) {
            Optional<Entry> entry = read(lines.get(i));
            if (entry.isEmpty()
                    || !previous.isEmpty() && !entry.get().previous().equals(previous)) {
                return i;
            }
            previous = entry.get().hash();
        }
        return -1;
    }
}
