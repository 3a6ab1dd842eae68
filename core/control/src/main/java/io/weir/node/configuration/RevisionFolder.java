package io.weir.node.configuration;

import io.weir.config.change.TextEdit;
import io.weir.node.configuration.RevisionFile.Link;
import io.weir.node.configuration.RevisionStore.Stored;
import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of revisions. {@code revision-N} has a whole text, and so has {@code apart-N-HASH}, whose number a divergent history has used
 * again. {@code change-N} has the difference from another revision, so reading it follows a chain of files to a whole text.
 *
 * <p>Chains are kept short as with the skip-deltas of Subversion: most differences refer to the revision before them, every 8th to the one
 * 8 steps back, every 64th to the one 64 steps back, and so on. A new whole text is written when the chain has half its size, so the
 * amortized cost does not depend on the size of the text.
 *
 * <p>Blocks. Reads are thread-safe; the caller makes one change at a time.
 */
final class RevisionFolder {
    /** The most differences that a read applies. */
    static final int MAX_CHAIN = 32;

    /** Smaller texts are always stored whole. */
    private static final int MIN_CHARACTERS = 16 * 1024;

    private static final int RADIX = 8;
    private static final int MAX_STEPS = RADIX * RADIX * RADIX * RADIX;

    private static final String WHOLE = "revision-";
    private static final String CHANGE = "change-";
    private static final String APART = "apart-";
    private static final Pattern ID = Pattern.compile("\\d{1,18}(-[0-9a-f]{8})?");
    private static final Pattern NAME = Pattern.compile("(revision|change|apart)-" + ID.pattern());

    private final Path directory;
    private final DamageHandler onDamage;
    /** A text may have megabytes, so a file is verified only once for its mark. */
    private final Map<Path, Entry> entries = new ConcurrentHashMap<>();

    interface DamageHandler {
        /** If it returns, the file counts as missing. */
        void handle(Path file, DamagedException damage) throws IOException;
    }

    /**
     * What is known of a file without its text.
     *
     * @param link null if it has a whole text
     * @param characters of its body
     */
    record Entry(Path file, ConfigMark mark, @Nullable Link link, int characters) {
        /** As in the admin API. */
        String id() {
            String name = file.getFileName().toString();
            return name.substring(name.indexOf('-') + 1);
        }

        boolean isApart() {
            return file.getFileName().toString().startsWith(APART);
        }

        int step() {
            return link == null ? 0 : link.step();
        }
    }

    RevisionFolder(Path directory, DamageHandler onDamage) {
        this.directory = directory;
        this.onDamage = onDamage;
    }

    /** One that changes nothing, and throws on damage. */
    static RevisionFolder strict(Path directory) {
        return new RevisionFolder(directory, (_, damage) -> {
            throw damage;
        });
    }

    /** Intact or not. */
    List<Path> files() throws IOException {
        return Folders.list(directory).stream()
                .filter(file -> entries.containsKey(file)
                        || NAME.matcher(file.getFileName().toString()).matches() && Files.isRegularFile(file))
                .toList();
    }

    /** Of the revision in one of the {@link #files}. */
    static long number(Path file) {
        return Long.parseLong(file.getFileName().toString().split("-", 3)[1]);
    }

    static boolean isDifference(Path file) {
        return file.getFileName().toString().startsWith(CHANGE);
    }

    Path whole(long number) {
        return directory.resolve(WHOLE + number);
    }

    Path change(long number) {
        return directory.resolve(CHANGE + number);
    }

    private Path apart(long number, String hash) {
        return directory.resolve(APART + number + "-" + hash.substring(0, Math.min(8, hash.length())));
    }

    /** Empty until {@link #entry} has read the file. */
    Optional<Entry> known(Path file) {
        return Optional.ofNullable(entries.get(file));
    }

    /** Empty if the file is missing or damaged. */
    Optional<Entry> entry(Path file) throws IOException {
        if (!Files.exists(file)) {
            entries.remove(file);
            return Optional.empty();
        }
        Optional<Entry> entry = known(file);
        if (entry.isEmpty()) {
            Optional<RevisionFile> content = content(file);
            if (content.isPresent()) {
                entry = Optional.of(entry(file, content.get()));
                entries.putIfAbsent(file, entry.get());
            }
        }
        return entry;
    }

    private static Entry entry(Path file, RevisionFile content) throws IOException {
        Link link = isDifference(file) ? content.difference(file).from() : null;
        return new Entry(file, content.mark(), link, content.body().length());
    }

    private Optional<RevisionFile> content(Path file) throws IOException {
        try {
            return Optional.of(RevisionFile.read(file));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (DamagedException e) {
            entries.remove(file);
            onDamage.handle(file, e);
            return Optional.empty();
        }
    }

    /** Release 0.6.0 may have written a whole text beside a difference, and that is the later one. */
    Optional<Entry> find(long number) throws IOException {
        Optional<Entry> whole = entry(whole(number));
        return whole.isPresent() ? whole : entry(change(number));
    }

    Optional<Entry> find(String id) throws IOException {
        if (!ID.matcher(id).matches()) {
            return Optional.empty();
        }
        return id.contains("-") ? entry(directory.resolve(APART + id)) : find(Long.parseLong(id));
    }

    private Optional<Entry> find(Link link) throws IOException {
        for (Path file : List.of(whole(link.number()), apart(link.number(), link.hash()), change(link.number()))) {
            Optional<Entry> entry = entry(file).filter(one -> one.mark.hash().equals(link.hash()));
            if (entry.isPresent()) {
                return entry;
            }
        }
        return Optional.empty();
    }

    /** The files that a revision needs, the whole text first. If one is missing, the first one that is left has a link. */
    List<Entry> chain(Entry entry) throws IOException {
        List<Entry> chain = new ArrayList<>();
        Optional<Entry> next = Optional.of(entry);
        while (next.isPresent() && chain.size() <= MAX_CHAIN) {
            chain.add(next.get());
            Link link = next.get().link;
            next = link == null ? Optional.empty() : find(link);
        }
        Collections.reverse(chain);
        return chain;
    }

    /** Empty if a file of its chain is missing or damaged. */
    Optional<Stored> read(Entry entry) throws IOException {
        List<Entry> chain = chain(entry);
        if (chain.getFirst().link != null) {
            return Optional.empty();
        }
        String text = "";
        List<List<TextEdit>> steps = new ArrayList<>();
        for (Entry one : chain) {
            Optional<RevisionFile> content = content(one.file);
            if (content.isEmpty() || !content.get().mark().same(one.mark)) {
                return Optional.empty();
            } else if (one.link == null) {
                text = content.get().body();
            } else {
                steps.add(content.get().difference(one.file).edits());
            }
        }
        return steps.isEmpty() ? Optional.of(new Stored(entry.mark, text)) : assemble(entry, text, steps);
    }

    private Optional<Stored> assemble(Entry entry, String first, List<List<TextEdit>> steps) throws IOException {
        String problem = "its text has another hash";
        try {
            String text = TextEdit.applyAll(first, steps);
            if (Sha256.hex(text).equals(entry.mark.hash())) {
                return Optional.of(new Stored(entry.mark, text));
            }
        } catch (IllegalArgumentException e) {
            problem = String.valueOf(e.getMessage());
        }
        onDamage.handle(entry.file, new DamagedException(entry.file + " is damaged: " + problem));
        return Optional.empty();
    }

    void writeWhole(Stored revision) throws IOException {
        long number = revision.mark().number();
        write(whole(number), new RevisionFile(revision.mark(), revision.text()));
        delete(change(number));
    }

    /**
     * Writes nothing, and returns false, unless a difference is much smaller than the text.
     *
     * @param near the revision that was written before it
     * @param nearText its text, if that is at hand
     */
    boolean writeDifference(Stored revision, Entry near, Optional<String> nearText) throws IOException {
        int step = near.step() + 1;
        if (revision.text().length() < MIN_CHARACTERS || step >= MAX_STEPS) {
            return false;
        }
        int distance = 1;
        while (step % (distance * RADIX) == 0) {
            distance *= RADIX;
        }
        int wanted = step - distance;
        List<Entry> whole = chain(near);
        List<Entry> chain =
                whole.stream().takeWhile(one -> one.step() <= wanted).toList();
        if (chain.isEmpty() || chain.getFirst().link != null || chain.size() > MAX_CHAIN) {
            return false;
        }
        Entry from = chain.getLast();
        Optional<String> before = nearText.isPresent() ? nearText : read(near).map(Stored::text);
        if (before.isEmpty()) {
            return false;
        }
        List<List<TextEdit>> steps = new ArrayList<>();
        for (Entry skipped : whole.subList(chain.size(), whole.size())) {
            Optional<RevisionFile> content = content(skipped.file);
            if (content.isEmpty()) {
                return false;
            }
            steps.add(content.get().difference(skipped.file).edits());
        }
        steps.add(TextEdit.between(before.get(), revision.text()));
        int room = revision.text().length() / 2
                - chain.stream().skip(1).mapToInt(Entry::characters).sum();
        List<TextEdit> edits = TextEdit.combine(steps);
        if (edits.stream().mapToInt(edit -> edit.text().length()).sum() > room) {
            return false; // before megabytes are encoded in vain
        }
        RevisionFile content =
                RevisionFile.of(revision.mark(), new Link(from.mark.number(), from.mark.hash(), step), edits);
        if (content.body().length() > room) {
            return false;
        }
        write(change(revision.mark().number()), content);
        delete(whole(revision.mark().number()));
        return true;
    }

    /** Keeps a revision under another id. The differences from it stay readable. */
    void setApart(Entry entry) throws IOException {
        Optional<Stored> stored = read(entry);
        if (stored.isPresent()) {
            write(
                    apart(entry.mark.number(), entry.mark.hash()),
                    new RevisionFile(entry.mark, stored.get().text()));
        }
    }

    private void write(Path file, RevisionFile content) throws IOException {
        content.write(file);
        entries.put(file, entry(file, content));
    }

    void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
        entries.remove(file);
    }
}
