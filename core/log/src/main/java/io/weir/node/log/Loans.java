package io.weir.node.log;

import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What other nodes are fetching of this node's bases. A node first gets a fixed copy. The base moves on meanwhile, so the node then gets
 * the merges since that copy, again and again until it has caught up. Confined to the worker of the tables.
 */
final class Loans {
    private static final int BLOCK_BYTES = 1 << 20;

    /** Beyond this, a new copy is hardly slower. */
    private static final long MAX_JOURNAL_BYTES = 2L << 30;

    private final Path folder;
    private final Map<List<String>, Loan> loans = new HashMap<>();
    private final Map<StoredBase, Journal> journals = new HashMap<>();
    private long lastNumber;

    private record Range(Path file, long start, long length) {}

    /** A copy in a folder of its own, or a part of a journal. */
    private static final class Loan {
        final Position position;
        final byte[] head;
        final List<Range> ranges;
        final Optional<Path> copy;
        boolean finished;

        Loan(Position position, Parcel.Head head, List<Range> ranges, Optional<Path> copy) {
            this.position = position;
            this.head = head.encode();
            this.ranges = ranges;
            this.copy = copy;
        }

        TableDisk.Block read(String table, long offset) throws IOException {
            ByteArrayOutputStream block = new ByteArrayOutputStream();
            block.write(head, (int) Math.min(offset, head.length), (int) Math.max(0, head.length - offset));
            long start = head.length;
            for (Range range : ranges) {
                long skipped = offset + block.size() - start;
                if (skipped >= 0 && skipped < range.length && block.size() < BLOCK_BYTES) {
                    try (InputStream in = Files.newInputStream(range.file)) {
                        in.skipNBytes(range.start + skipped);
                        block.write(in.readNBytes((int) Math.min(BLOCK_BYTES - block.size(), range.length - skipped)));
                    }
                }
                start += range.length;
            }
            finished |= offset + block.size() >= start;
            return new TableDisk.Block(table, position, offset, start, block.toByteArray());
        }
    }

    /** The merges of one base since it was first lent. Thread-safe. */
    static final class Journal {
        private final Path file;
        private final Map<Position, Long> starts = new HashMap<>();
        private Position last = Position.NONE;
        private long size;
        private boolean broken;

        Journal(Path file) {
            this.file = file;
        }

        /** If that fails, the nodes get a new copy. */
        synchronized void add(Position from, Position to, List<Row> rows) {
            broken |= size > MAX_JOURNAL_BYTES;
            if (!broken) {
                try (FileChannel channel = FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                        PrivateFiles.attributes(file))) {
                    PrivateFiles.write(
                            channel, ByteBuffer.wrap(Records.frame(Cbor.encode(new Parcel.Merge(to, Row.pack(rows))))));
                    starts.put(from, size);
                    size = channel.size();
                    last = to;
                } catch (IOException _) {
                    broken = true;
                }
            }
        }

        synchronized boolean isBroken() {
            return broken;
        }

        private synchronized Optional<Loan> since(Position known) {
            return Optional.ofNullable(broken ? null : starts.get(known))
                    .map(start -> new Loan(
                            last,
                            new Parcel.Head(known, List.of()),
                            List.of(new Range(file, start, size - start)),
                            Optional.empty()));
        }
    }

    /** @param folder for nothing else */
    Loans(Path folder) {
        this.folder = folder;
    }

    TableDisk.Block read(StoredBase base, Frame.Fetch fetch) throws IOException {
        List<String> key = List.of(fetch.origin() + fetch.forServer(), fetch.table());
        Loan loan = loans.get(key);
        // A node that gets no reply asks again, for example while a large copy is verified.
        if (loan == null || fetch.offset() == 0 && loan.finished) {
            if (loan != null && loan.copy.isPresent()) {
                Folders.delete(loan.copy.get());
            }
            loans.remove(key);
            loan = begin(base, Optional.ofNullable(fetch.known()));
            loans.put(key, loan);
            if (fetch.offset() > 0) {
                // Two copies at one position can have other files, so the node must start again.
                return new TableDisk.Block(fetch.table(), Position.NONE, fetch.offset(), 0, Row.NONE);
            }
        }
        return loan.read(fetch.table(), fetch.offset());
    }

    private Loan begin(StoredBase base, Optional<Position> known) throws IOException {
        PrivateFiles.createFolder(folder);
        Journal journal =
                journals.compute(base, (_, old) -> old == null || old.isBroken() ? new Journal(newPath()) : old);
        Optional<Loan> changes = known.flatMap(journal::since);
        if (changes.isPresent()) {
            return changes.get();
        }
        Path copy = newPath();
        try {
            Position position = base.lend(copy, journal);
            List<Range> ranges = new ArrayList<>();
            List<Parcel.Item> items = new ArrayList<>();
            for (Path file : Folders.list(copy)) {
                ranges.add(new Range(file, 0, Files.size(file)));
                items.add(new Parcel.Item(file.getFileName().toString(), Files.size(file)));
            }
            return new Loan(position, new Parcel.Head(Position.NONE, items), ranges, Optional.of(copy));
        } catch (IOException e) {
            Folders.delete(copy);
            throw e;
        }
    }

    private Path newPath() {
        return folder.resolve(Long.toString(++lastNumber));
    }

    void endAll() throws IOException {
        journals.keySet().forEach(StoredBase::endJournal);
        journals.clear();
        loans.clear();
        Folders.delete(folder);
    }
}
