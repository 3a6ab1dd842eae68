package io.weir.node.configuration;

import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Revision;
import io.weir.protocol.hash.Sha256;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The manual revisions that were made after a file was last changed. If one of them has its text, the edit has been carried out: by {@code weir
 * apply}, or by another node with the same file. Applying it again would undo what has followed. Thread-safe; blocks.
 */
final class LaterRevisions {
    private final ConfigService config;

    /** The hashes of the parts of the revisions that have been read, so that each is read once. */
    private final Map<Revision, Map<String, String>> hashes = new HashMap<>();

    LaterRevisions(ConfigService config) {
        this.config = config;
    }

    /** @param allKnown false while a node that was away still lacks some of the revisions, and if they are no longer kept */
    record Search(boolean found, boolean allKnown) {}

    /** @param hash of the file's text; that of an empty text stands for a deleted part */
    synchronized Search search(String part, String hash, Instant changed) {
        List<Revision> history = config.history().toCompletableFuture().join().stream()
                .filter(revision -> revision.state() != ConfigService.RevisionState.APART)
                .toList();
        hashes.keySet().retainAll(Set.copyOf(history));
        Set<Long> numbers = history.stream().map(Revision::number).collect(Collectors.toSet());
        List<Revision> later = history.stream()
                .filter(revision -> Instant.ofEpochMilli(revision.atMillis()).isAfter(changed))
                .toList();
        return new Search(
                later.stream()
                        .anyMatch(revision -> !revision.byController()
                                && has(hashes.computeIfAbsent(revision, this::read), part, hash)),
                later.stream()
                        .allMatch(revision ->
                                revision.previousManual() == 0 || numbers.contains(revision.previousManual())));
    }

    /** Whether the first revision that had this text was made from the file of a node. */
    synchronized boolean cameFromFile(String part, String hash) {
        return config.history().toCompletableFuture().join().stream()
                .filter(revision -> revision.state() != ConfigService.RevisionState.APART && !revision.byController())
                .sorted(Comparator.comparingLong(Revision::number))
                .filter(revision -> has(hashes.computeIfAbsent(revision, this::read), part, hash))
                .findFirst()
                .filter(first -> first.author().equals(StartFile.SETTING)
                        || first.note().message().startsWith(StartFile.RELOAD))
                .isPresent();
    }

    private static boolean has(Map<String, String> parts, String part, String hash) {
        return !parts.isEmpty() && parts.getOrDefault(part, Sha256.hex("")).equals(hash);
    }

    /** Empty if it is no longer kept. */
    private Map<String, String> read(Revision revision) {
        return config.revision(revision.id())
                .toCompletableFuture()
                .join()
                .map(stored -> StartFile.hashes(Parts.of(stored).contents()))
                .orElse(Map.of());
    }
}
