package io.weir.node.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Counts the files of one kind that a verification reads, and collects their damage. Blocks; used by one thread at a time. */
public final class FileCheck {
    private final Optional<Quarantine> quarantine;
    private final Set<String> damage = new LinkedHashSet<>();
    private int files;
    private long bytes;

    /** Reads one file. */
    public interface Reader {
        /** @throws DamagedException if it is not what was written */
        void read() throws IOException;
    }

    /** Changes nothing. */
    public FileCheck() {
        quarantine = Optional.empty();
    }

    /** Sets damaged files aside, so that their store can write them again. */
    public FileCheck(Quarantine quarantine) {
        this.quarantine = Optional.of(quarantine);
    }

    /** Returns false if the file is damaged. One that does not exist is skipped. */
    public boolean read(Path file, Reader reader) throws IOException {
        if (Files.notExists(file)) {
            return true;
        }
        count(file);
        try {
            reader.read();
            return true;
        } catch (NoSuchFileException deletedMeanwhile) {
            return true;
        } catch (DamagedException e) {
            String reason = String.valueOf(e.getMessage());
            found(reason);
            quarantine.ifPresent(own -> own.setAside(file, reason));
            return false;
        }
    }

    /** Counts a file, or all in a folder, that the caller verifies itself. */
    public void count(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path file : Folders.list(path)) {
                count(file);
            }
        } else if (Files.exists(path)) {
            files++;
            bytes += Folders.bytes(path);
        }
    }

    /** @param reason names the file */
    public void found(String reason) {
        damage.add(reason);
    }

    public int files() {
        return files;
    }

    public long bytes() {
        return bytes;
    }

    public List<String> damage() {
        return List.copyOf(damage);
    }
}
