package io.weir.node.audit;

import io.weir.config.parse.NamedFiles;
import io.weir.protocol.admin.AuditReport.Entry;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Verifies the integrity of a node's audit files. */
public final class AuditCheck {
    private AuditCheck() {}

    /**
     * Verifies one node's files as a single hash chain and prints the first line that breaks it.
     *
     * @param files oldest first
     * @return whether the chain is intact
     * @throws IOException naming the unreadable file
     */
    public static boolean run(List<Path> files, PrintStream out) throws IOException {
        List<String> lines = new ArrayList<>();
        List<String> places = new ArrayList<>();
        for (Path file : files) {
            int number = 0;
            byte[] content = read(file);
            for (String line : AuditLine.completeLines(content)) {
                number++;
                lines.add(line);
                places.add(file + ":" + number);
            }
            if (AuditLine.completeBytes(content) < content.length) {
                out.println(file + ":" + (number + 1) + ": has no line end and is not checked");
            }
        }
        int broken = AuditLine.firstBroken(lines);
        if (broken >= 0) {
            out.println(places.get(broken) + ": was modified, or earlier entries are missing");
            return false;
        }
        Optional<Entry> first = lines.isEmpty() ? Optional.empty() : AuditLine.read(lines.getFirst());
        out.println(lines.size() + " entries"
                + first.map(entry -> " of " + entry.node()).orElse("") + ", whole"
                + first.filter(entry -> !entry.previous().equals(AuditLine.INITIAL_HASH))
                        .map(_ -> "; older ones are in another file")
                        .orElse(""));
        return true;
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new IOException("weir audit: " + NamedFiles.unreadable(file, e), e);
        }
    }
}
