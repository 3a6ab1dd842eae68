package io.weir.node.configuration;

import io.weir.node.configuration.RevisionFolder.Entry;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of revisions on this node, in a {@link RevisionFolder}. The file {@code state} names the last live revision that is stored
 * whole. If a later one is live, an empty file {@code live-N} names it. Blocks; thread-safe.
 */
final class RevisionStore {
    private static final String STATE = "state";
    private static final String LIVE = "live-";
    private static final Pattern LIVE_NAME = Pattern.compile(LIVE + "\\d{1,18}");
    /** After a start, one change reads no more than this of the earlier revisions. */
    private static final int MAX_INDEXED_BYTES = 8 << 20;
    /** A cleanup looks at all files, and differences are small. */
    private static final int CLEAN_UP_EVERY = 8;

    private static final Logger LOG = LoggerFactory.getLogger(RevisionStore.class);

    private final Path directory;
    private final RevisionFolder folder;
    private volatile State state = State.NONE;
    private volatile long live;
    private volatile Runnable onDamage = () -> {};
    /** The text of the live revision, once this process has stored one. The log holds the same string. */
    private Optional<String> liveText = Optional.empty();
    /** Since the start or the last whole text. */
    private int differences;

    /**
     * @param candidate 0 if none
     * @param highest the highest number that must not be reused
     */
    record State(long live, long candidate, long highest) {
        static final State NONE = new State(0, 0, 0);
    }

    /** @param text the configuration as it was submitted */
    record Stored(ConfigMark mark, String text) {}

    private RevisionStore(Path directory) {
        this.directory = directory;
        folder = new RevisionFolder(directory, this::setAside);
    }

    /**
     * Sets a damaged state or live revision aside. The store then has no live revision until it gets that of the log.
     *
     * @param directory in the data directory
     */
    static RevisionStore open(Path directory) throws IOException {
        Files.createDirectories(directory);
        RevisionStore store = new RevisionStore(directory);
        try {
            store.state = readState(directory);
        } catch (DamagedException e) {
            store.setAside(directory.resolve(STATE), e);
        }
        store.live = liveNumber(directory, store.state);
        missingFile(directory, store.live)
                .ifPresent(file -> store.setAside(file, new DamagedException(file + " is missing")));
        store.live();
        return store;
    }

    private static State readState(Path directory) throws IOException {
        Path file = directory.resolve(STATE);
        return Files.exists(file) ? DataFormat.JSON.read(RevisionFile.unseal(file), State.class) : State.NONE;
    }

    /** Release 0.6.0 may have advanced the state, and left {@code live-N} behind. */
    private static long liveNumber(Path directory, State state) throws IOException {
        long named = liveFile(directory).map(RevisionFolder::number).orElse(0L);
        return state.live() == 0 ? 0 : Math.max(state.live(), named);
    }

    private static Optional<Path> liveFile(Path directory) throws IOException {
        return Folders.list(directory).stream()
                .filter(file -> LIVE_NAME.matcher(file.getFileName().toString()).matches())
                .max(Comparator.comparingLong(RevisionFolder::number));
    }

    /** A file that the live revision needs. Empty also if one is damaged, which is reported where it is read. */
    private static Optional<Path> missingFile(Path directory, long live) throws IOException {
        RevisionFolder folder = RevisionFolder.strict(directory);
        try {
            Optional<Entry> entry = folder.find(live);
            if (entry.isEmpty()) {
                return live == 0 ? Optional.empty() : Optional.of(expectedFile(directory, live));
            }
            RevisionFile.Link link = folder.chain(entry.get()).getFirst().link();
            return link == null ? Optional.empty() : Optional.of(expectedFile(directory, link.number()));
        } catch (DamagedException _) {
            return Optional.empty();
        }
    }

    private static Path expectedFile(Path directory, long number) throws IOException {
        RevisionFolder folder = RevisionFolder.strict(directory);
        return number == readState(directory).live() ? folder.whole(number) : folder.change(number);
    }

    private static Optional<Stored> read(RevisionFolder folder, Optional<Entry> entry) throws IOException {
        return entry.isEmpty() ? Optional.empty() : folder.read(entry.get());
    }

    /** The live revision in a directory. Changes nothing. */
    static Optional<Stored> readLive(Path directory) throws IOException {
        long live = liveNumber(directory, readState(directory));
        RevisionFolder folder = RevisionFolder.strict(directory);
        Optional<Stored> stored = read(folder, folder.find(live));
        if (live > 0 && stored.isEmpty()) {
            throw new DamagedException(missingFile(directory, live).orElse(directory) + " is missing");
        }
        return stored;
    }

    /** The live revision or, if it or the state is damaged, the intact one with the highest number. Changes nothing. */
    static Optional<Stored> salvage(Path directory) throws IOException {
        try {
            Optional<Stored> live = readLive(directory);
            if (live.isPresent()) {
                return live;
            }
        } catch (DamagedException e) {
            LOG.warn("{}; the latest intact revision is used", e.getMessage());
        }
        RevisionFolder folder =
                new RevisionFolder(directory, (_, damage) -> LOG.debug("a revision is skipped", damage));
        for (long number : folder.files().stream()
                .map(RevisionFolder::number)
                .sorted(Comparator.reverseOrder())
                .toList()) {
            Optional<Stored> stored = read(folder, folder.find(number));
            if (stored.isPresent()) {
                return stored;
            }
        }
        return Optional.empty();
    }

    /** Those of revisions, intact or not. */
    static List<Path> files(Path directory) throws IOException {
        return RevisionFolder.strict(directory).files();
    }

    /** Reads all files. Returns whether they are intact. */
    static boolean verify(Path directory, FileCheck check) throws IOException {
        boolean intact = check.read(directory.resolve(STATE), () -> readState(directory));
        Optional<Path> missing =
                intact ? missingFile(directory, liveNumber(directory, readState(directory))) : Optional.empty();
        missing.ifPresent(file -> check.found(file + " is missing"));
        for (Path file : files(directory)) {
            intact &= check.read(file, () -> RevisionFile.read(file));
        }
        return intact && missing.isEmpty();
    }

    void verify(FileCheck check) throws IOException {
        if (!verify(directory, check)) {
            onDamage.run();
        }
    }

    /** The listener runs when a file has been set aside. It has to store the live revision again, and copy the earlier ones. */
    void onDamage(Runnable listener) {
        onDamage = listener;
    }

    private void setAside(Path file, DamagedException damage) {
        Quarantine.beside(directory)
                .setAside(file, damage.getMessage() + "; it is fetched again if the log or another node has it");
        // If it cannot be moved, the listener would find it again and again.
        if (Files.notExists(file)) {
            onDamage.run();
        }
    }

    State state() {
        return state;
    }

    /** Empty also while it is damaged. */
    Optional<Stored> live() throws IOException {
        return read(folder, folder.find(live));
    }

    ConfigMark liveMark() {
        try {
            return folder.find(live).map(Entry::mark).orElse(ConfigMark.NONE);
        } catch (IOException e) {
            LOG.warn("The live revision cannot be read: {}", e.toString());
            return ConfigMark.NONE;
        }
    }

    Stored read(long number) throws IOException {
        return read(folder, folder.find(number))
                .orElseThrow(() -> new NoSuchFileException(folder.whole(number).toString()));
    }

    /** Reads a revision by its id from {@link #kept}; empty if there is none. */
    Optional<Stored> read(String id) throws IOException {
        return read(folder, folder.find(id));
    }

    /** The stored revisions that were once live, by id. */
    Map<String, ConfigMark> kept() throws IOException {
        long newest = live; // first, so that the files have it
        List<Entry> entries = new ArrayList<>();
        for (Path file : folder.files()) {
            try {
                if (!file.equals(folder.whole(state.candidate()))) {
                    folder.entry(file).ifPresent(entries::add);
                }
            } catch (IOException e) {
                LOG.warn("{} cannot be read and is skipped: {}", file, e.toString());
            }
        }
        return new RevisionIndex(entries, newest).readable();
    }

    /**
     * Stores an ancestor of the live revision that this node has missed.
     *
     * @param later the number of a stored revision with a similar text
     */
    synchronized void addEarlier(Stored revision, long later) throws IOException {
        long number = revision.mark().number();
        if (number >= live) {
            return;
        }
        Optional<Entry> own = folder.find(number);
        if (own.isPresent()
                && own.get().mark().same(revision.mark())
                && folder.read(own.get()).isPresent()) {
            return; // other differences may need it as it is
        }
        setApart(revision.mark());
        Optional<Entry> near = number == state.live() ? Optional.empty() : folder.find(later);
        if (near.isEmpty() || !folder.writeDifference(revision, near.get(), Optional.empty())) {
            folder.writeWhole(revision);
        }
    }

    /** Stores the live revision. */
    synchronized void adopt(ConfigMark mark, String text) throws IOException {
        Stored revision = new Stored(mark, text);
        Optional<String> previous = liveText;
        liveText = Optional.empty();
        discardCandidate();
        // After damage and in a divergent history, nothing is built on what is there.
        boolean continues = mark.number() > live
                && state.candidate() == 0
                && Files.exists(directory.resolve(STATE))
                && folder.find(mark.number()).isEmpty();
        setApart(mark);
        Optional<Entry> near = continues ? folder.find(live) : Optional.empty();
        if (near.isPresent() && folder.writeDifference(revision, near.get(), previous)) {
            nameLive(mark.number());
            differences++;
        } else {
            folder.writeWhole(revision);
            save(new State(mark.number(), 0, Math.max(Math.max(state.highest(), live), mark.number())));
            differences = 0;
        }
        live = mark.number();
        liveText = Optional.of(text);
        try {
            if (differences % CLEAN_UP_EVERY == 0) {
                deleteOld();
            }
        } catch (IOException e) {
            // The revision is already durable, so a failed cleanup must not fail the commit.
            LOG.warn("Old revisions could not be deleted: {}", e.toString());
        }
    }

    /** Keeps a revision retrievable that was acknowledged under this number in a divergent history. */
    private void setApart(ConfigMark next) throws IOException {
        Optional<Entry> other =
                folder.find(next.number()).filter(entry -> !entry.mark().same(next));
        if (other.isPresent()) {
            folder.setApart(other.get());
        }
    }

    /** Only an earlier release leaves one. */
    private void discardCandidate() throws IOException {
        long candidate = state.candidate();
        if (candidate != 0 && candidate != state.live()) {
            folder.delete(folder.whole(candidate));
        }
    }

    /** A new name costs no block of data, and one sync instead of two. */
    private void nameLive(long number) throws IOException {
        Path next = directory.resolve(LIVE + number);
        Path expected = directory.resolve(LIVE + live);
        Optional<Path> former = Files.exists(expected) ? Optional.of(expected) : liveFile(directory);
        if (former.isEmpty()) {
            PrivateFiles.replace(next);
        } else {
            Files.move(former.get(), next, StandardCopyOption.ATOMIC_MOVE);
            PrivateFiles.syncFolderOf(next);
        }
    }

    private void save(State next) throws IOException {
        RevisionFile.seal(directory.resolve(STATE), DataFormat.JSON.text(next));
        state = next;
        Optional<Path> former = liveFile(directory);
        if (former.isPresent()) {
            Files.delete(former.get());
            PrivateFiles.syncFolderOf(former.get());
        }
    }

    /** Deletes nothing until it is known what each difference needs. */
    private void deleteOld() throws IOException {
        List<Entry> entries = new ArrayList<>();
        long read = 0;
        for (Path file : folder.files()) {
            Optional<Entry> entry = folder.known(file);
            if (entry.isEmpty() && read > MAX_INDEXED_BYTES) {
                return;
            } else if (entry.isEmpty()) {
                entry = readForCleanup(file);
                read += entry.map(Entry::characters).orElse(0);
            }
            entry.ifPresent(entries::add);
        }
        Set<Path> needed = new RevisionIndex(entries, live).needed();
        for (Entry entry : entries) {
            if (!needed.contains(entry.file()) && !entry.file().equals(folder.whole(state.live()))) {
                folder.delete(entry.file());
            }
        }
    }

    private Optional<Entry> readForCleanup(Path file) throws IOException {
        try {
            return folder.entry(file);
        } catch (IOException e) {
            if (RevisionFolder.isDifference(file)) {
                throw e;
            }
            return Optional.empty(); // a whole text needs no other file
        }
    }
}
