package io.weir.node.backup;

import io.weir.cli.BackupFile;
import io.weir.cli.Passphrase;
import io.weir.config.model.BackupSchedule;
import io.weir.node.state.Secrets;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes one backup of a schedule, and deletes the old ones. Blocks. */
final class BackupWriter {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String ANY_TIME = "\\d{8}T\\d{6}Z";
    private static final String UNFINISHED = ".new";

    private final BackupSchedule schedule;
    private final BackupStore store;
    private final String passphrase;

    /** The start of the files' names. It has the cluster, so that one that was restored as a test deletes no files of the original. */
    private final String start;

    record Written(String file, long bytes) {}

    /** Reads the secrets. */
    BackupWriter(BackupSchedule schedule, String cluster, Secrets secrets, S3Store.Http http, Path temporary)
            throws IOException {
        this.schedule = schedule;
        start = schedule.name() + "-" + Sha256.hex(cluster).substring(0, 8) + "-";
        store = schedule.target() instanceof BackupSchedule.S3 s3
                ? new S3Store(s3, secrets, http, temporary)
                : new FolderStore(Path.of(((BackupSchedule.Folder) schedule.target()).path()));
        passphrase = Passphrase.of(secrets.read(schedule.passphrase()));
        if (passphrase.length() < BackupFile.MIN_PASSPHRASE) {
            throw new IOException(
                    schedule.passphrase() + " must have at least " + BackupFile.MIN_PASSPHRASE + " characters");
        }
    }

    /** Fails if this node cannot use the folder. */
    void check() throws IOException {
        store.workFolder();
    }

    /** The file is read again before it gets its name. */
    Written write(Instant time, Supplier<Optional<BackupLine>> lines) throws IOException {
        String name = start + TIME.format(time) + ".weir";
        FolderStore work = new FolderStore(store.workFolder());
        for (String leftOver : work.list("." + start)) {
            if (leftOver.endsWith(UNFINISHED) && isOwn(leftOver.substring(1, leftOver.lastIndexOf('.')))) {
                work.delete(leftOver);
            }
        }
        Path file = work.folder().resolve("." + name + UNFINISHED);
        try {
            BackupFile.createVerified(file, passphrase, () -> lines.get().map(BackupLine::text));
            long bytes = Files.size(file);
            store.put(name, file);
            return new Written(name, bytes);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** @param latest stays even if the clock has been set back */
    void deleteOld(String latest) throws IOException {
        List<String> old = store.list(start).stream()
                .filter(name -> isOwn(name) && !name.equals(latest))
                .sorted(Comparator.reverseOrder())
                .skip(schedule.keep() - 1L)
                .toList();
        for (String name : old) {
            store.delete(name);
        }
    }

    private boolean isOwn(String file) {
        return file.substring(start.length()).matches(ANY_TIME + "\\.weir");
    }
}
