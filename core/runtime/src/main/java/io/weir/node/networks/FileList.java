package io.weir.node.networks;

import io.weir.node.state.FileSource;
import io.weir.node.state.decide.AddressSet;
import io.weir.node.support.FileStamp;
import io.weir.node.support.PrivateFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** A list in a file. */
final class FileList extends AddressList {

    private final InstantSource clock;
    private final Path path;
    private final FileSource file;

    /** The last good contents, for a restart. There is none of an empty list. */
    private final Path copy;

    FileList(String name, Path path, Path copy, InstantSource clock) {
        super(name, copy);
        this.clock = clock;
        this.path = path;
        this.copy = copy;

        file = new FileSource(path, status, (_, _) -> load());
    }

    private Runnable load() throws IOException {
        Optional<Path> partial = copyOf();
        try {
            AddressSet read = new AddressListParser(status.name(), true).read(partial.orElse(path));
            return () -> {
                use(read, clock.instant());
                keep(partial.filter(_ -> read.size() > 0));
            };
        } catch (AddressListParser.BlankException e) {
            if (isBundled()) {
                throw new StagingException(String.valueOf(e.getMessage()));
            }
            return () -> becomeBlank(e);
        }
    }

    private boolean isBundled() {
        return status.name().startsWith(Bundle.SCHEME);
    }

    /** Empty for a bundled list, which the log has, and if that fails: a full disk must not keep a list from changing. */
    private Optional<Path> copyOf() {
        if (isBundled() || !Files.isRegularFile(path) || path.toFile().length() > AddressListParser.MAX_BYTES) {
            return Optional.empty();
        }
        Path partial = Path.of(copy + ".part");
        try (InputStream in = Files.newInputStream(path)) {
            PrivateFiles.copy(in, partial);
            return Optional.of(partial);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private void keep(Optional<Path> partial) {
        try {
            if (partial.isPresent()) {
                Files.move(partial.get(), copy, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.deleteIfExists(copy);
            }

        } catch (IOException e) {
            status.warn(status.name() + ": cannot be copied to the data directory: " + e.getMessage());
        }
    }

    @Override
    public void open(Purpose purpose) {
        if (purpose != Purpose.DECIDED || !Files.exists(copy)) {
            file.open();
            return;
        }
        if (mayBeUnfinished() && useCopy()) {
            file.openLater();
            return;
        }
        try {
            file.load(true);
            if (!isKnown()) {
                useCopy();
            }
        } catch (StagingException broken) {
            if (!useCopy()) {
                throw broken;
            }
            status.failed(broken.getMessage());
        }
    }

    /** Whether the file has just been written, and does not begin with all of the copy. */
    private boolean mayBeUnfinished() {
        try {
            long mismatch =
                    FileStamp.of(path).recentWriteInPolls(clock.instant()).isPresent()
                            ? Files.mismatch(path, copy)
                            : -1;
            return mismatch >= 0 && mismatch < Files.size(copy);
        } catch (IOException _) {
            return false; // reading the file reports it
        }
    }

    private boolean useCopy() {
        try {
            resume(new AddressListParser(status.name(), true).read(copy), clock.instant());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void reopen() {
        file.reload();
    }

    @Override
    public void poll(Instant now, Duration refresh) {
        file.poll();
    }
}
