package io.weir.node.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weir.node.admin.AdminException;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.UsageReport.Crash;
import io.weir.protocol.json.DataFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.MappingIterator;

/**
 * One line of JSON, with one of its fields. A backup is the head, the entries, the bundled files, the rows of tables, the usage and the end, in this order. The field names
 * are stored in backup files.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record BackupLine(
        @Nullable Head head,
        @Nullable Entry entry,
        @Nullable TablePage rows,
        ClusterUsage.@Nullable Counts usage,
        @Nullable Boolean end,
        @Nullable FilePiece file) {
    /** Written by release 0.4.0, and by 0.5.0 beside it. */
    static final int FIRST_FORMAT = 1;

    /** Adds events, and the identities of consumers. */
    static final int FORMAT = 2;

    static final BackupLine END = new BackupLine(null, null, null, null, true, null);

    /**
     * @param missing nodes whose latest usage may be missing
     * @param index of the log; 0 in backups of release 0.4.0
     * @param secret the cluster secret, if a node has generated it. Releases before 0.7.0 ignore it, so the format is the same
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Head(
            int format,
            String created,
            long revision,
            List<String> missing,
            @Nullable List<String> tables,
            @Nullable List<Crash> crashes,
            long index,
            @Nullable String secret) {
        @Override
        public String toString() {
            return "the head of the backup of " + created;
        }
    }

    record Entry(String set, String id, String text) {
        Entry {
            Objects.requireNonNull(set);
            Objects.requireNonNull(id);
            Objects.requireNonNull(text);
        }
    }

    /** The pieces of a content follow each other. Only backups with bundled files have such lines, so the format is the same. */
    record FilePiece(String sha256, int size, byte[] bytes) {}

    static BackupLine of(FilePiece file) {
        return new BackupLine(null, null, null, null, null, file);
    }

    static BackupLine of(Head head) {
        return new BackupLine(head, null, null, null, null, null);
    }

    static BackupLine of(Entry entry) {
        return new BackupLine(null, entry, null, null, null, null);
    }

    static BackupLine of(ClusterUsage.Counts usage) {
        return new BackupLine(null, null, null, usage, null, null);
    }

    static BackupLine of(TablePage rows) {
        return new BackupLine(null, null, rows, null, null, null);
    }

    ByteString encode() {
        return ByteString.fromString(text() + "\n");
    }

    String text() {
        return DataFormat.JSON.text(this);
    }

    static void read(ByteString body, Consumer<BackupLine> reader) {
        try (MappingIterator<BackupLine> lines = DataFormat.JSON
                .mapper()
                .readerFor(BackupLine.class)
                .readValues(body.iterator().asInputStream())) {
            while (lines.hasNextValue()) {
                reader.accept(Optional.ofNullable(lines.nextValue()).orElseThrow(BackupLine::malformed));
            }
        } catch (JacksonException _) {
            throw malformed();
        }
    }

    /** Does not quote the body, which has secrets. */
    static AdminException malformed() {
        return AdminException.badRequest(
                "body",
                "The body is not part of a backup that this release can read. Nothing was changed.",
                "lines of POST /v1/backup, in format " + FIRST_FORMAT + " or " + FORMAT);
    }
}
