package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.FileCheck;
import io.weir.node.support.Folders;
import io.weir.node.support.Quarantine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Damages one file of a data directory in each way and at many positions, and restores the directory in between. */
public final class DamageTrials {
    private static final int POSITIONS = 40;

    private DamageTrials() {}

    public interface Verifier {
        void verify(FileCheck check) throws IOException;
    }

    public interface Opener {
        /** Opens the store, asserts that it gives no wrong result, and returns whether it has the exact state. */
        boolean isExact() throws IOException;
    }

    /**
     * Requires the exact state or a report, both from the verification of the stopped node and from the store.
     *
     * @param deletionShows false for a file whose absence is that of a new node
     */
    public static void run(Path dataDir, Path file, boolean deletionShows, Verifier verifier, Opener opener)
            throws IOException {
        Map<Path, byte[]> intact = contents(dataDir);
        int size = (int) Files.size(file);
        FileCheck before = new FileCheck();
        verifier.verify(before);
        assertThat(before.damage()).isEmpty();
        assertThat(opener.isExact()).isTrue();
        for (Damage damage : Damage.values()) {
            for (int at : positions(damage, size, deletionShows)) {
                restore(dataDir, intact);
                damage.inflict(file, at);
                Map<Path, byte[]> damaged = contents(dataDir);
                FileCheck check = new FileCheck();
                verifier.verify(check);
                String trial = damage + " at " + at + " of " + file;
                assertThat(contents(dataDir)).as(trial).containsExactlyInAnyOrderEntriesOf(damaged);
                boolean exact = opener.isExact();
                List<Path> kept = new Quarantine(dataDir).folders();
                assertThat(kept.isEmpty())
                        .as("%s: %s", trial, check.damage())
                        .isEqualTo(check.damage().isEmpty());
                assertThat(exact || !kept.isEmpty()).as(trial + " is reported").isTrue();
                if (!kept.isEmpty() && damage != Damage.DELETED) {
                    assertThat(kept.getFirst().resolve(dataDir.relativize(file)))
                            .as(trial)
                            .hasBinaryContent(damaged.get(file));
                }
            }
        }
        restore(dataDir, intact);
    }

    private static int[] positions(Damage damage, int size, boolean deletionShows) {
        return switch (damage) {
            case DELETED -> deletionShows ? new int[] {0} : new int[0];
            case ZEROED_BLOCK, MISSING_BLOCK -> new int[] {0, size / 2, size - 1};
            case FLIPPED_BIT, CUT ->
                IntStream.rangeClosed(0, POSITIONS)
                        .map(step -> (size - 1) * step / POSITIONS)
                        .distinct()
                        .toArray();
        };
    }

    /** All files below a folder. */
    public static Map<Path, byte[]> contents(Path folder) throws IOException {
        Map<Path, byte[]> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.put(file, Files.readAllBytes(file));
            }
        }
        return all;
    }

    private static void restore(Path dataDir, Map<Path, byte[]> contents) throws IOException {
        Folders.delete(dataDir);
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            Files.createDirectories(Objects.requireNonNull(file.getKey().getParent()));
            Files.write(file.getKey(), file.getValue());
        }
    }
}
