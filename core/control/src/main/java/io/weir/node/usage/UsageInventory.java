package io.weir.node.usage;

import io.weir.node.support.RecordFiles;
import io.weir.node.usage.UsageStore.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file {@code inventory}, by which a store notices deleted files, and remembers what it has lost. Blocks.
 *
 * @param stored each had a file with at least that many requests
 * @param lost no file has that many requests any more
 */
record UsageInventory(List<Segment> stored, List<Segment> lost) {
    static final UsageInventory NONE = new UsageInventory(List.of(), List.of());

    static Path file(Path folder) {
        return folder.resolve("inventory");
    }

    /** Release 0.4.0 and older wrote none. */
    static UsageInventory read(Path folder) throws IOException {
        return RecordFiles.read(file(folder), UsageInventory.class).orElse(NONE);
    }

    void write(Path folder) throws IOException {
        RecordFiles.write(file(folder), this);
    }
}
