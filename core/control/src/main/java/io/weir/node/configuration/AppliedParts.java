package io.weir.node.configuration;

import io.weir.config.parse.Parts;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.FileStamp;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hashes that the files of {@code weir.node.document} had when they were last in force, by part. With them, neither a restart nor the reload
 * of the service undoes later changes over the admin API. A deleted file stays as an empty one, because a rollback can restore its part. Thread-safe; blocks.
 */
final class AppliedParts {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedParts.class);
    private static final String DELETED = Sha256.hex("");

    /** Only the hash, as earlier releases read it. */
    private final SealedFile main;

    /** A line with the name and the hash of each other part. */
    private final SealedFile others;

    private volatile @Nullable Map<String, String> hashes;

    private Instant since = Instant.EPOCH;

    AppliedParts(Path dataDir) {
        main = SealedFile.ofText(dataDir.resolve("applied-document"), text -> text.matches("\\p{XDigit}{64}"));
        others = SealedFile.ofText(dataDir.resolve("applied-parts"), _ -> false);
    }

    /** @param present the hashes of the files. After damage they count as applied, because applying them again could undo later changes */
    synchronized Map<String, String> read(Supplier<Map<String, String>> present) throws IOException {
        if (hashes != null) {
            return hashes;
        }
        since = FileStamp.of(main.path()).modified().toInstant();
        Map<String, String> found = new TreeMap<>();
        try {
            main.read().ifPresent(hash -> found.put(Parts.MAIN, text(hash)));
        } catch (DamagedException e) {
            setAside(main, e);
            found.put(Parts.MAIN, present.get().getOrDefault(Parts.MAIN, ""));
        }
        try {
            others.read()
                    .ifPresent(lines -> text(lines)
                            .lines()
                            .map(line -> line.split(" ", 2))
                            .forEach(line -> found.put(line[0], line[1])));
        } catch (DamagedException e) {
            setAside(others, e);
            present.get().forEach((part, hash) -> {
                if (!part.equals(Parts.MAIN)) {
                    found.put(part, hash);
                }
            });
        }
        hashes = found;
        if (!found.isEmpty()) {
            store(found); // seals the file of an earlier release, or replaces a damaged one
        }
        return found;
    }

    private static void setAside(SealedFile file, DamagedException damage) throws IOException {
        Quarantine.beside(file.path())
                .setAside(
                        file.path(),
                        damage.getMessage() + "; weir.node.document is applied only after its next change");
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** Whether the part was last in force from a file that existed. False before the first {@link #read}. Never blocks. */
    boolean hasFile(String part) {
        Map<String, String> known = hashes;
        return known != null && !known.getOrDefault(part, DELETED).equals(DELETED);
    }

    /** When the hashes last changed, or a later start of the node, by the clock of the file system. Call {@link #read} first. */
    synchronized Instant since() {
        return since;
    }

    /** The hashes of the other parts stay. */
    synchronized void remember(Map<String, String> inForce) {
        try {
            Map<String, String> next = new TreeMap<>(read(() -> inForce));
            next.putAll(inForce);
            if (!next.equals(hashes)) {
                hashes = next;
                store(next);
                since = FileStamp.of(main.path()).modified().toInstant();
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", main.path(), e.toString());
        }
    }

    /** For the first configuration of a cluster. A later text may have been applied before this is called. */
    synchronized void rememberFirst(Map<String, String> inForce) {
        if (!hasFile(Parts.MAIN)) {
            remember(inForce);
        }
    }

    private void store(Map<String, String> all) {
        try {
            write(all);
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", main.path(), e.toString());
        }
    }

    private void write(Map<String, String> all) throws IOException {
        String hash = all.get(Parts.MAIN);
        if (hash != null) {
            main.write(hash.getBytes(StandardCharsets.US_ASCII));
        }
        String lines = new TreeMap<>(all)
                .entrySet().stream()
                        .filter(part -> !part.getKey().equals(Parts.MAIN))
                        .map(part -> part.getKey() + " " + part.getValue() + "\n")
                        .collect(Collectors.joining());
        if (lines.isEmpty()) {
            Files.deleteIfExists(others.path());
        } else {
            others.write(lines.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Writes damaged files again, if they have been read before. */
    synchronized void verify(FileCheck check) throws IOException {
        boolean mainIsIntact = check.read(main.path(), main::read);
        boolean othersAreIntact = check.read(others.path(), others::read);
        if (hashes != null && !(mainIsIntact && othersAreIntact)) {
            write(hashes);
        }
    }
}
