package io.weir.node.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Work on whole folders. Blocks. */
public final class Folders {
    private Folders() {}

    /** Sorted; empty if there is no such folder. */
    public static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    /** Deletes a file, or a folder with all in it, if it exists. */
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path file : list(path)) {
                delete(file);
            }
        }
        Files.deleteIfExists(path);
    }

    /** Of a file, or of all in a folder. What vanishes meanwhile does not count. */
    public static long bytes(Path path) {
        try {
            return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                    ? list(path).stream().mapToLong(Folders::bytes).sum()
                    : Files.size(path);
        } catch (IOException _) {
            return 0;
        }
    }
}
