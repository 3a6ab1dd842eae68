package io.weir.node.log;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The files of {@link Table}s. Thread-safe. The methods that throw block, and what they have written survives a power failure. */
public interface TableDisk {
    /** The rows of one table at one position. A read that meets damage throws an {@link java.io.UncheckedIOException}. */
    interface Base extends Table {
        String table();

        /** {@link Position#NONE} while it has no file. */
        Position position();

        /** Stores all of the rows or none. Does nothing if it is at that position or a later one. */
        void merge(List<Row> sorted, Position next) throws IOException;

        /** Never blocks. */
        Fixed fix();
    }

    /** Rows that later merges do not change. Any thread may read them until they are closed. */
    interface Fixed extends Table {
        Fixed EMPTY = new Fixed() {
            @Override
            public byte[] get(byte[] key) {
                return Row.NONE;
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return List.of();
            }

            @Override
            public void close() {}
        };

        void close();
    }

    /** @param size of all blocks together, which are different for each position */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Block(String table, Position position, long offset, long size, byte[] bytes) {
        boolean isWhole() {
            return offset == 0 && end() >= size;
        }

        long end() {
            return offset + bytes.length;
        }
    }

    /** How much heap the rows may take that have changed since the last merge. The same on all nodes. */
    int memoryBytes();

    /** How much heap the rows may take that wait for a merge, for example while the disk is full. */
    default long maxBacklogBytes() {
        return 3L * memoryBytes();
    }

    /** One thread for what must not delay a loop. */
    Executor worker();

    /** Another one for reading whole tables, which must not delay merges. */
    Executor reader();

    /** Opens and verifies the files, and leaves out those that are damaged. Call once, before the other methods. */
    void open() throws IOException;

    /** What is wrong with the first damaged file that has not been set aside. */
    Optional<String> damage();

    /** The listener runs on any thread, whenever another file turns out to be damaged. */
    void onDamage(Runnable listener);

    /** Moves the damaged files to where an operator finds them. Their other rows can still be read for a while, as after {@link #retain}. */
    void setDamagedAside() throws IOException;

    List<Base> bases();

    /** The position from which on another node need send only the changes of this table. */
    Optional<Position> newest(String table);

    /** A base without rows, which gets its file with the first merge. */
    Base create(String table);

    /** A block for {@link #receive} on another node. Call on the {@link #worker}. */
    Block lend(Base base, Frame.Fetch fetch) throws IOException;

    /** Forgets what {@link #lend} has kept for other nodes. Call on the {@link #worker}. */
    void endLoans() throws IOException;

    /** Takes the blocks of one base in their order, and whole bases in between. After the last one, it is verified, and is one of the {@link #bases}. */
    void receive(Block block) throws IOException;

    /** Deletes the other bases. They can be read until this is called again. */
    void retain(Collection<Base> used);
}
