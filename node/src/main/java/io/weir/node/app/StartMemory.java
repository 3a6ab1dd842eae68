package io.weir.node.app;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jnr.ffi.LibraryLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns memory that only the start has needed, on Linux: the free blocks that the compilers leave in the C heap, and the read-only
 * pages of the class archives. Those pages stay in the kernel's page cache, from where the few that are still used are mapped again.
 */
final class StartMemory {
    private static final Logger LOG = LoggerFactory.getLogger(StartMemory.class);
    private static final Path MAPPINGS = Path.of("/proc/self/smaps");
    private static final int MADV_DONTNEED = 4;

    /** Public for the binding. */
    public interface LibC {
        int madvise(long address, long length, int advice);

        /** Only in glibc. */
        int malloc_trim(long pad);
    }

    record Range(long start, long end) {}

    private StartMemory() {}

    /** Blocks for some milliseconds. A failure only leaves the memory where it is. */
    static void release() {
        if (!Files.isReadable(MAPPINGS) || !"64".equals(System.getProperty("sun.arch.data.model"))) {
            return;
        }
        try {
            LibC libc = LibraryLoader.create(LibC.class).load("c");
            for (Range range : unchangedArchives(Files.readAllLines(MAPPINGS, StandardCharsets.ISO_8859_1))) {
                libc.madvise(range.start, range.end - range.start, MADV_DONTNEED);
            }
            libc.malloc_trim(0);
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.debug("the memory of the start is not returned", e);
        }
    }

    /**
     * The mappings of class archives that are read-only and equal to their file. A relocated archive has changed pages, which would be
     * lost.
     *
     * @param smaps as in proc_pid_smaps(5)
     */
    static List<Range> unchangedArchives(List<String> smaps) {
        List<Range> ranges = new ArrayList<>();
        String archive = "";
        boolean unchanged = false;
        for (String line : smaps) {
            if (line.endsWith(".jsa") && line.contains(" r--p ")) {
                archive = line;
                unchanged = true;
            } else if (line.startsWith("Anonymous:") || line.startsWith("Swap:")) {
                unchanged &= line.endsWith(" 0 kB");
            } else if (line.startsWith("VmFlags:") && unchanged) {
                String[] addresses = archive.split("[- ]", 3);
                ranges.add(new Range(Long.parseLong(addresses[0], 16), Long.parseLong(addresses[1], 16)));
                unchanged = false;
            }
        }
        return ranges;
    }
}
