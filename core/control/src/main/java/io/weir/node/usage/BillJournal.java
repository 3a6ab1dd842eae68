package io.weir.node.usage;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The billed requests that the log may lack, in a mapped file, which outlasts the process. Each event loop appends to a ring of its own,
 * without a lock or a system call. The head of the file says where the counts of the log end, and where those of the batch under way do.
 * From that, the next process makes the same batch again, and one for the rest; {@link UnsentCounts} writes each of them once.
 *
 * <p>The format is stored. The file begins with the process, the number of rings, their size, and which of two states is valid. A state has
 * the number and the month of the batch under way, and two positions for each ring. Positions count characters, and never wrap. A record
 * has a check of its position and content, so the first one that fails it marks the end, also after a loss of power.
 */
final class BillJournal {
    private static final String FILE = "billed.ring";

    /** Of all rings together, in characters. A request takes about 40. */
    static final int USUAL_SIZE = 4 << 20;

    private static final int MIN_RING = 128 << 10;
    private static final int PROCESS = 0;
    private static final int RINGS = 8;
    private static final int RING_SIZE = 12;
    private static final int VALID_STATE = 16;
    private static final int STATES = 24;

    /** The check and the day take two characters each, the units four, and the lengths of the consumer and the plan one each. */
    private static final int RECORD_HEAD = 10;

    private final Path file;
    private final long process;
    private final int size;
    private final List<Ring> rings = new ArrayList<>();
    private volatile @Nullable Layout layout;

    // The rest is guarded by the caller's lock.
    private long batch;
    private long month;

    /** @param month of the table that has the receipt; null if the batch has never been sent */
    record Batch(long number, @Nullable YearMonth month, PlanCounts.Additions counts) {}

    record Left(long process, List<Batch> batches) {}

    private record Layout(ByteBuffer bytes, int rings, int ringSize) {
        static int length(int rings, int ringSize) {
            return STATES + 2 * stateBytes(rings) + 2 * rings * ringSize;
        }

        private static int stateBytes(int rings) {
            return 16 + 16 * rings;
        }

        int state(int which) {
            return STATES + which * stateBytes(rings);
        }

        int index(int ring, long position) {
            return state(2) + 2 * (ring * ringSize + (int) (position & (ringSize - 1)));
        }

        void put(int ring, long position, long value, int characters) {
            for (int i = 0; i < characters; i++) {
                bytes.putChar(index(ring, position + i), (char) (value >>> 16 * i));
            }
        }

        void put(int ring, long position, String text) {
            for (int i = 0; i < text.length(); i++) {
                bytes.putChar(index(ring, position + i), text.charAt(i));
            }
        }

        long number(int ring, long position, int characters) {
            long value = 0;
            for (int i = 0; i < characters; i++) {
                value |= (long) bytes.getChar(index(ring, position + i)) << 16 * i;
            }
            return value;
        }

        String text(int ring, long position, int length) {
            StringBuilder text = new StringBuilder(length);
            for (int i = 0; i < length; i++) {
                text.append(bytes.getChar(index(ring, position + i)));
            }
            return text.toString();
        }
    }

    BillJournal(Path folder, long process, int size) {
        file = folder.resolve(FILE);
        this.process = process;
        this.size = size;
    }

    /** For one event loop. Call it before {@link #open}. */
    synchronized Ring newRing() {
        rings.add(new Ring(rings.size()));
        return rings.getLast();
    }

    /** Creates the file, unless it exists. All its blocks are written now, because a full disk would fail a later store. Blocks. */
    synchronized void open() throws IOException {
        if (layout != null || rings.isEmpty()) {
            return;
        }
        int ringSize = Integer.highestOneBit(Math.max(Math.min(size, MIN_RING), size / rings.size()));
        ByteBuffer empty = ByteBuffer.allocate(Layout.length(rings.size(), ringSize));
        empty.putLong(PROCESS, process).putInt(RINGS, rings.size()).putInt(RING_SIZE, ringSize);
        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, PrivateFiles.attributes(file))) {
            while (empty.hasRemaining()) {
                channel.write(empty);
            }
            layout = new Layout(
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, empty.capacity()), rings.size(), ringSize);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    final class Ring {
        private final int number;

        /** Confined to the loop. */
        private long written;

        /** The log or a file of {@link UnsentCounts} has all records before this one. */
        private volatile long stored;

        private long sent;
        private long counted;

        private Ring(int number) {
            this.number = number;
        }

        /** On the loop. Returns the position after the record, or 0 if there is no room for it. */
        long append(long day, String consumer, String plan, long units) {
            Layout to = layout;
            long end = written + RECORD_HEAD + consumer.length() + plan.length();
            if (to == null || number >= to.rings || end - stored > to.ringSize) {
                return 0;
            }
            to.put(number, written, check(written, day, consumer, plan, units), 2);
            to.put(number, written + 2, day, 2);
            to.put(number, written + 4, units, 4);
            to.put(number, written + 8, consumer.length(), 1);
            to.put(number, written + 9, plan.length(), 1);
            to.put(number, written + RECORD_HEAD, consumer);
            to.put(number, end - plan.length(), plan);
            written = end;
            return end;
        }

        /** The next batch has the records up to this position. Returns how many quarters of the ring wait for the log. */
        int counted(long position) {
            counted = position;
            Layout to = layout;
            return to == null ? 0 : (int) (4 * (position - stored) / to.ringSize);
        }
    }

    private static int check(long position, long day, String consumer, String plan, long units) {
        long mixed = (position + 1) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (day << 32 | consumer.hashCode() & 0xFFFFFFFFL)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 29 ^ plan.hashCode()) * 0x94D049BB133111EBL;
        mixed = (mixed ^ mixed >>> 32 ^ units) * 0x9E3779B97F4A7C15L;
        return (int) (mixed >>> 32);
    }

    /** Call before a batch with all counted records leaves the process, and while no other is under way. */
    synchronized void sending(long number, YearMonth ofReceipt) {
        batch = number;
        month = ofReceipt.atDay(1).toEpochDay();
        rings.forEach(ring -> ring.sent = ring.counted);
        publish();
    }

    /** The log or a file has the last batch. */
    synchronized void stored() {
        long[] positions = rings.stream().mapToLong(ring -> ring.sent).toArray();
        publish(positions);
        for (int i = 0; i < positions.length; i++) {
            rings.get(i).stored = positions[i]; // only now may the loop overwrite them
        }
    }

    private void publish() {
        publish(rings.stream().mapToLong(ring -> ring.stored).toArray());
    }

    /** The process can end between any two stores, so a state is complete before it becomes the valid one. */
    private void publish(long[] stored) {
        Layout to = layout;
        if (to == null) {
            return;
        }
        int next = 1 - to.bytes.get(VALID_STATE);
        int at = to.state(next);
        to.bytes.putLong(at, batch).putLong(at + 8, month);
        for (int i = 0; i < to.rings; i++) {
            to.bytes.putLong(at + 16 + 16 * i, stored[i]).putLong(at + 24 + 16 * i, rings.get(i).sent);
        }
        VarHandle.fullFence();
        to.bytes.put(VALID_STATE, (byte) next);
        VarHandle.fullFence();
    }

    /** What an earlier process has left in the folder. Empty if there is no file, or that process has not finished it. Blocks. */
    static Optional<Left> read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        if (bytes.capacity() < STATES) {
            return Optional.empty();
        }
        Layout from = new Layout(bytes, bytes.getInt(RINGS), bytes.getInt(RING_SIZE));
        if (from.rings < 1
                || Integer.bitCount(from.ringSize) != 1
                || Layout.length(from.rings, from.ringSize) != bytes.capacity()) {
            return Optional.empty();
        }
        int at = from.state(bytes.get(VALID_STATE) & 1);
        long number = bytes.getLong(at);
        long day = bytes.getLong(at + 8) % Integer.MAX_VALUE; // a date, also if the file is damaged
        YearMonth month = number == 0 ? null : YearMonth.from(LocalDate.ofEpochDay(day));
        Batch underWay = new Batch(number, month, new PlanCounts.Additions());
        Batch rest = new Batch(number + 1, null, new PlanCounts.Additions());
        for (int ring = 0; ring < from.rings; ring++) {
            long sent = bytes.getLong(at + 24 + 16 * ring);
            long position = bytes.getLong(at + 16 + 16 * ring);
            while (position >= 0) {
                position = readRecord(from, ring, position, (position < sent ? underWay : rest).counts);
            }
        }
        return Optional.of(new Left(bytes.getLong(PROCESS), List.of(underWay, rest)));
    }

    /** Returns the position of the next record, or -1 if there is none here. */
    private static long readRecord(Layout from, int ring, long position, PlanCounts.Additions counts) {
        long day = from.number(ring, position + 2, 2);
        long units = from.number(ring, position + 4, 4);
        String consumer = from.text(ring, position + RECORD_HEAD, (int) from.number(ring, position + 8, 1));
        String plan =
                from.text(ring, position + RECORD_HEAD + consumer.length(), (int) from.number(ring, position + 9, 1));
        if (plan.isEmpty() || (int) from.number(ring, position, 2) != check(position, day, consumer, plan, units)) {
            return -1;
        }
        counts.use(LocalDate.ofEpochDay(day), consumer, plan, 1, units);
        return position + RECORD_HEAD + consumer.length() + plan.length();
    }

    static void delete(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(FILE));
    }
}
