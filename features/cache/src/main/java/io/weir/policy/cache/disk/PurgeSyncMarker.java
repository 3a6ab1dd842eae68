package io.weir.policy.cache.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.zip.CRC32C;

/**
 * Records when the directory's writer last had all purges. Purges are kept for ten minutes. If the mark is older than
 * half of that, or in the future, purges may have been missed and the content is discarded.
 */
public final class PurgeSyncMarker {
    /** The remaining five minutes allow for clock skew between nodes. */
    public static final Duration MAX_AWAY = Duration.ofMinutes(5);

    private static final Duration AHEAD = Duration.ofSeconds(5);

    private final Path file;
    private final String owner;

    /** @param owner identifies the policy; a mark written for another is ignored */
    public PurgeSyncMarker(Path folder, String owner) {
        this.file = folder.resolve("alive");
        this.owner = owner;
    }

    /**
     * The last mark written.
     *
     * @param millis when the node had all purges; {@link Long#MIN_VALUE} if there is no valid mark
     * @param alone whether there was no other member that could purge without it
     */
    public record Mark(long millis, boolean alone) {
        static final Mark NONE = new Mark(Long.MIN_VALUE, false);

        /** Whether all later purges are still retained. */
        public boolean isRecent(long nowMillis) {
            return millis != Long.MIN_VALUE
                    && nowMillis - millis <= MAX_AWAY.toMillis()
                    && millis - nowMillis <= AHEAD.toMillis();
        }
    }

    private String text(long millis, boolean alone) {
        String said = "weir-cache 2 " + millis + " " + (alone ? "alone" : "among") + " " + owner;
        CRC32C sum = new CRC32C();
        sum.update(said.getBytes(StandardCharsets.UTF_8));
        return said + " " + sum.getValue();
    }

    /** @param alone there is no other member */
    public void write(long nowMillis, boolean alone) throws IOException {
        Path next = file.resolveSibling("alive.next");
        Files.deleteIfExists(next);
        Files.createFile(next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(next, text(nowMillis, alone));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Invalidates the directory's content. */
    public void invalidate() throws IOException {
        Files.deleteIfExists(file);
    }

    public Mark read() throws IOException {
        String said;
        try {
            said = Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException _) {
            return Mark.NONE;
        }
        String[] words = said.split(" ", -1);
        if (words.length < 4 || !words[2].matches("\\d{1,18}")) {
            return Mark.NONE;
        }
        Mark mark = new Mark(Long.parseLong(words[2]), words[3].equals("alone"));
        return said.equals(text(mark.millis, mark.alone)) ? mark : Mark.NONE;
    }
}
