package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weir.protocol.admin.ConfigReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a configuration revision and its parent.
 *
 * @param number starts at 1; 0 means no configuration yet
 * @param hash lower-case hex SHA-256 of the UTF-8 text; empty for number 0
 * @param base the previous live revision
 * @param baseHash that revision's hash
 * @param atMillis when it was proposed, by the writer's wall clock
 * @param note null if a node of an earlier release proposed or wrote it
 */
public record ConfigMark(
        long number,
        String hash,
        long base,
        String baseHash,
        long atMillis,
        String author,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Note note) {
    public static final ConfigMark NONE = new ConfigMark(0, "", 0, "", 0, "");

    /**
     * What the history shows of a revision. Small, because the log has it with each revision.
     *
     * @param objects the first of the {@code changed} objects
     */
    public record Note(String message, List<ConfigReport.ObjectChange> objects, int changed) {
        public static final int MAX_OBJECTS = 20;
        public static final Note NONE = new Note("", List.of(), 0);
    }

    public ConfigMark(long number, String hash, long base, String baseHash, long atMillis, String author) {
        this(number, hash, base, baseHash, atMillis, author, null);
    }

    public ConfigMark with(@Nullable Note other) {
        return new ConfigMark(number, hash, base, baseHash, atMillis, author, other);
    }

    /** Whether number and hash are equal. */
    public boolean same(ConfigMark other) {
        return number == other.number && hash.equals(other.hash);
    }

    /** Whether {@code other} is its parent. */
    public boolean follows(ConfigMark other) {
        return base == other.number && baseHash.equals(other.hash);
    }
}
