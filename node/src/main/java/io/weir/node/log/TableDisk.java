package io.weir.node.log;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;

/** The files of {@link Table}s. Thread-safe. The methods that throw block, and what they have written survives a power failure. */
public interface TableDisk {
    /** The rows of one table at one position. */
    interface Base extends Table {
        String table();

        /** {@link Position#NONE} while it has no file. */
        Position position();

        /** Stores all of the rows or none. Does nothing if it is at that position or a later one. */
        void merge(List<Row> sorted, Position next) throws IOException;

        /** A part of the file, for {@link #receive} on another node. */
        Block read(long offset) throws IOException;
    }

    /** @param size of the whole file, which is different at each position */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Block(String table, Position position, long offset, long size, byte[] bytes) {
        long end() {
            return offset + bytes.length;
        }
    }

    /** How much heap the rows may take that have changed since the last merge. The same on all nodes. */
    int memoryBytes();

    /** One thread for what must not delay a loop. */
    Executor worker();

    /** Opens the files. Call once, before the other methods. */
    void open() throws IOException;

    List<Base> bases();

    /** A base without rows, which gets its file with the first merge. */
    Base create(String table);

    /** Takes the blocks of one file in their order. After the last one, it is one of the {@link #bases}. */
    void receive(Block block) throws IOException;

    /** Deletes the other bases. They can be read until this is called again. */
    void retain(Collection<Base> used);
}
