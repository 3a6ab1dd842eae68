package io.weir.node.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The rows of one table on disk, while they are open. Reads throw an {@link java.io.UncheckedIOException} if they meet damage. Thread-safe,
 * but nothing may be under way when it is closed; {@link StoredBase} sees to that.
 */
interface TableFile extends Table {
    Path path();

    /** {@link Position#NONE} before the first merge. */
    Position position() throws IOException;

    /** Stores all of the rows and the position, or none. */
    void merge(List<Row> sorted, Position next) throws IOException;

    /** Never blocks. */
    TableDisk.Fixed fix();

    void close();
}
