package io.weir.policy.cache.disk;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log in the segment files of one directory. The oldest segment is deleted when space runs out. Later
 * records supersede earlier ones. At startup the node scans all records, skipping bodies, and starts a new segment.
 *
 * <p>A truncated record at the end of a segment is a write interrupted by a crash, and the scan continues with the next
 * segment, unless the file {@code lengths} shows that the segment was longer. Any other corruption invalidates the whole log, because a
 * purge may have been lost.
 *
 * <p>One thread opens, appends and closes; any number read.
 */
public final class DiskLog implements AutoCloseable {
    private static final String LENGTHS = "lengths";
    private static final int MAX_LENGTHS_BYTES = 16 << 20;
    private static final int SEGMENTS = 16;
    private static final long MIN_SIZE = 64L << 10;
    private static final long MAX_SIZE = 64L << 20;
    private static final int PLACE_BITS = 32;

    private final Path folder;
    private final long maxBytes;
    private final long segmentBytes;
    private final FileChannel lockFile;
    private final Map<Integer, Segment> byNumber = new ConcurrentHashMap<>();
    private final Deque<Segment> inOrder = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();
    private int last;
    /** Segments from earlier runs are never appended to. */
    private boolean begun;

    /** The content of the file {@code lengths}. */
    private String noted = "";

    public record Found(int kind, byte[] meta, byte[] body) {}

    /** Receives each record in order. */
    public interface Reader {
        void found(int kind, byte[] meta, long place) throws IOException;
    }

    private DiskLog(Path folder, long maxBytes, FileChannel lockFile) {
        this.folder = folder;
        this.maxBytes = maxBytes;
        this.segmentBytes = Math.clamp(maxBytes / SEGMENTS, MIN_SIZE, MAX_SIZE);
        this.lockFile = lockFile;
    }

    /**
     * Locks the directory exclusively.
     *
     * @throws IOException also if it is already locked
     */
    public static DiskLog open(Path folder, long maxBytes) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        FileChannel lockFile = FileChannel.open(
                folder.resolve("lock"),
                EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        FileLock lock = null;
        try {
            lock = lockFile.tryLock();
        } catch (OverlappingFileLockException ofThisProcess) {
            // Reported below.
        }
        if (lock == null) {
            lockFile.close();
            throw new IOException(folder + " is in use by another node");
        }
        return new DiskLog(folder, maxBytes, lockFile);
    }

    private static List<Integer> numbers(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("\\d{8}\\.log"))
                    .map(name -> Integer.parseInt(name.substring(0, 8)))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes all segments. */
    public void dropAll() throws IOException {
        for (Segment segment : inOrder) {
            segment.close();
        }
        inOrder.clear();
        byNumber.clear();
        bytes.set(0);
        begun = false;
        Files.deleteIfExists(folder.resolve(LENGTHS));
        noted = "";
        for (int number : numbers(folder)) {
            last = Math.max(last, number);
            Files.deleteIfExists(Segment.file(folder, number));
        }
    }

    /** Scans the log. Returns false if it is corrupt and must be dropped. */
    public boolean read(Reader reader) throws IOException {
        int expected = -1;
        for (int number : numbers(folder)) {
            Segment segment = Segment.open(folder, number);
            inOrder.add(segment);
            byNumber.put(number, segment);
            bytes.addAndGet(segment.length());
            last = number;
            if (expected >= 0 && number != expected || !read(segment, reader)) {
                return false;
            }
            expected = number + 1;
        }
        return shortened(folder).isEmpty();
    }

    /** Records how long the segments are, so that the next start can tell a loss from an interrupted write. */
    public void noteLengths() throws IOException {
        String text = inOrder.stream()
                .map(segment -> segment.number() + " " + segment.length() + "\n")
                .collect(Collectors.joining());
        if (!text.equals(noted)) {
            Path next = folder.resolve(LENGTHS + ".next");
            Files.deleteIfExists(next);
            Files.createFile(next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(next, checksum(text) + text);
            Files.move(
                    next, folder.resolve(LENGTHS), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            noted = text;
        }
    }

    private static String checksum(String lengths) {
        return "weir-lengths 1 " + DiskRecord.sum(ByteBuffer.wrap(lengths.getBytes(StandardCharsets.ISO_8859_1)))
                + "\n";
    }

    /** The last file that has lost its end, or is missing after one that exists. The oldest segments may be gone. */
    private static Optional<Path> shortened(Path folder) throws IOException {
        Path file = folder.resolve(LENGTHS);
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(MAX_LENGTHS_BYTES), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException ofAnEarlierRelease) {
            return Optional.empty();
        }
        String lengths = text.substring(text.indexOf('\n') + 1);
        if (!text.equals(checksum(lengths) + lengths)) {
            return Optional.of(file);
        }
        Optional<Path> found = Optional.empty();
        for (String line : lengths.lines().toList()) {
            int number = Integer.parseInt(line.substring(0, line.indexOf(' ')));
            Path segment = Segment.file(folder, number);
            // The length of a missing file is 0.
            if (segment.toFile().length() < Long.parseLong(line.substring(line.indexOf(' ') + 1))
                    && numbers(folder).stream().anyMatch(existing -> existing <= number)) {
                found = Optional.of(segment);
            }
        }
        return found;
    }

    /** Reads all records of a directory with their bodies, and returns the damaged files. Changes nothing; a writer may run. */
    public static List<Path> verify(Path folder) throws IOException {
        List<Path> damaged = new ArrayList<>();
        for (int number : numbers(folder)) {
            try {
                Segment segment = Segment.open(folder, number);
                try {
                    if (!isIntact(segment)) {
                        damaged.add(Segment.file(folder, number));
                    }
                } finally {
                    segment.close();
                }
            } catch (NoSuchFileException dropped) {
                // It was the oldest one.
            }
        }
        shortened(folder).filter(file -> !damaged.contains(file)).ifPresent(damaged::add);
        return damaged;
    }

    private static boolean isIntact(Segment segment) throws IOException {
        List<Long> places = new ArrayList<>();
        if (!read(segment, (_, _, place) -> places.add(place))) {
            return false;
        }
        for (long place : places) {
            if (read(segment, place) == null) {
                return false;
            }
        }
        return true;
    }

    /** The position after a file that {@link #verify} has returned. */
    public static long after(Path damaged) {
        String name = String.valueOf(damaged.getFileName());
        return name.equals(LENGTHS) ? 0 : place(Integer.parseInt(name.substring(0, 8)) + 1, 0);
    }

    private static boolean read(Segment segment, Reader reader) throws IOException {
        long at = 0;
        while (at + DiskRecord.HEADER <= segment.length()) {
            byte[] bytes = segment.read(at, DiskRecord.HEADER);
            DiskRecord.Header header = bytes == null ? null : DiskRecord.read(ByteBuffer.wrap(bytes));
            if (header == null) {
                return false;
            }
            if (at + header.length() > segment.length()) {
                return true; // an interrupted write
            }
            byte[] meta = segment.read(at + DiskRecord.HEADER, header.meta());
            if (meta == null || !header.isMeta(meta)) {
                return false;
            }
            reader.found(header.kind(), meta, place(segment.number(), at));
            at += header.length();
        }
        return true;
    }

    private static long place(int number, long at) {
        return (long) number << PLACE_BITS | at;
    }

    /** Returns the position for {@link #read(long)}. Deletes the oldest segments to make room. */
    public long append(int kind, byte[] meta, ByteBuffer... body) throws IOException {
        ByteBuffer header = DiskRecord.header(kind, meta, body);
        long length = (long) DiskRecord.HEADER + meta.length;
        for (ByteBuffer part : body) {
            length += part.remaining();
        }
        Segment segment = inOrder.peekLast();
        if (segment == null || !begun || segment.length() + length > segmentBytes && segment.length() > 0) {
            segment = begin();
        }
        while (bytes.get() + length > maxBytes && inOrder.size() > 1) {
            dropOldest();
        }
        bytes.addAndGet(length);
        return place(segment.number(), segment.append(header, meta, body));
    }

    private Segment begin() throws IOException {
        Segment segment = Segment.create(folder, ++last);
        begun = true;
        inOrder.add(segment);
        byNumber.put(segment.number(), segment);
        return segment;
    }

    /** Drops all segments before this position, even the current one, and notes the lengths anew. */
    public void dropDamaged(long place) throws IOException {
        begin();
        dropBelow(place);
        noted = "";
        noteLengths();
    }

    /** Returns the position at or after which all later records are written. */
    public long beginSegment() throws IOException {
        return place(begin().number(), 0);
    }

    /** Whether the segment of this position still exists. */
    public boolean has(long place) {
        return byNumber.containsKey((int) (place >>> PLACE_BITS));
    }

    /** Drops the oldest segment, unless it is the only one. */
    public void dropOldest() throws IOException {
        if (inOrder.size() > 1) {
            Segment oldest = inOrder.removeFirst();
            byNumber.remove(oldest.number());
            bytes.addAndGet(-oldest.length());
            oldest.delete();
        }
    }

    /** Starts a new segment and drops all others. */
    public void dropOlder() throws IOException {
        begin();
        while (inOrder.size() > 1) {
            dropOldest();
        }
    }

    /** Drops all segments before the one with this position. */
    public void dropBelow(long place) throws IOException {
        while (oldestPosition() < place && inOrder.size() > 1) {
            dropOldest();
        }
    }

    /** Null if the record is deleted or corrupt. */
    public @Nullable Found read(long place) throws IOException {
        Segment segment = byNumber.get((int) (place >>> PLACE_BITS));
        return segment == null ? null : read(segment, place);
    }

    private static @Nullable Found read(Segment segment, long place) throws IOException {
        long at = place & 0xFFFFFFFFL;
        byte[] bytes = segment.read(at, DiskRecord.HEADER);
        DiskRecord.Header header = bytes == null ? null : DiskRecord.read(ByteBuffer.wrap(bytes));
        if (header == null) {
            return null;
        }
        byte[] meta = segment.read(at + DiskRecord.HEADER, header.meta());
        byte[] body = segment.read(at + DiskRecord.HEADER + header.meta(), header.body());
        if (meta == null || body == null || !header.isMeta(meta) || !header.isBody(body)) {
            return null;
        }
        return new Found(header.kind(), meta, body);
    }

    /** The oldest position still in the log. */
    public long oldestPosition() {
        Segment oldest = inOrder.peekFirst();
        return oldest == null ? Long.MAX_VALUE : place(oldest.number(), 0);
    }

    public long bytes() {
        return bytes.get();
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : inOrder) {
            segment.close();
        }
        inOrder.clear();
        byNumber.clear();
        lockFile.close();
    }

    /**
     * A log record: a 28-byte header with the lengths, metadata read at startup, and a body read on demand. Each part has a
     * checksum, so that a corrupt length is never used.
     */
    private static final class DiskRecord {
        static final int HEADER = 28;
        private static final int MAGIC = 0x57434C31;
        private static final int KIND = 4;
        private static final int META = 8;
        private static final int BODY = 12;
        private static final int HEADER_SUM = 16;
        private static final int META_SUM = 20;
        private static final int BODY_SUM = 24;

        private DiskRecord() {}

        static ByteBuffer header(int kind, byte[] meta, ByteBuffer[] body) {
            ByteBuffer header = ByteBuffer.allocate(HEADER);
            int length = 0;
            for (ByteBuffer part : body) {
                length += part.remaining();
            }
            header.putInt(0, MAGIC).putInt(KIND, kind).putInt(META, meta.length).putInt(BODY, length);
            header.putInt(HEADER_SUM, sum(header.slice(0, HEADER_SUM)));
            header.putInt(META_SUM, sum(ByteBuffer.wrap(meta)));
            header.putInt(BODY_SUM, sum(body));
            return header;
        }

        private static int sum(ByteBuffer... parts) {
            CRC32C sum = new CRC32C();
            for (ByteBuffer part : parts) {
                sum.update(part.duplicate());
            }
            return (int) sum.getValue();
        }

        /** Null if the header is invalid. */
        static @Nullable Header read(ByteBuffer from) {
            boolean good = from.remaining() == HEADER
                    && from.getInt(0) == MAGIC
                    && from.getInt(META) >= 0
                    && from.getInt(BODY) >= 0
                    && sum(from.slice(0, HEADER_SUM)) == from.getInt(HEADER_SUM);
            return good
                    ? new Header(
                            from.getInt(KIND),
                            from.getInt(META),
                            from.getInt(BODY),
                            from.getInt(META_SUM),
                            from.getInt(BODY_SUM))
                    : null;
        }

        /** @param meta a length, like {@code body} */
        record Header(int kind, int meta, int body, int metaSum, int bodySum) {
            long length() {
                return (long) HEADER + meta + body;
            }

            boolean isMeta(byte[] bytes) {
                return sum(ByteBuffer.wrap(bytes)) == metaSum;
            }

            boolean isBody(byte[] bytes) {
                return sum(ByteBuffer.wrap(bytes)) == bodySum;
            }
        }
    }

    /** A file of the log. One thread appends, any number read. */
    private static final class Segment {
        private final int number;
        private final Path file;
        private final FileChannel channel;
        private long length;

        private Segment(int number, Path file, FileChannel channel, long length) {
            this.number = number;
            this.file = file;
            this.channel = channel;
            this.length = length;
        }

        static Path file(Path folder, int number) {
            return folder.resolve(String.format("%08d.log", number));
        }

        static Segment create(Path folder, int number) throws IOException {
            Path file = file(folder, number);
            FileChannel channel = FileChannel.open(
                    file,
                    EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            return new Segment(number, file, channel, 0);
        }

        static Segment open(Path folder, int number) throws IOException {
            Path file = file(folder, number);
            FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
            return new Segment(number, file, channel, channel.size());
        }

        int number() {
            return number;
        }

        long length() {
            return length;
        }

        /** Returns the record's offset. */
        long append(ByteBuffer header, byte[] meta, ByteBuffer[] body) throws IOException {
            long at = length;
            ByteBuffer[] parts = new ByteBuffer[body.length + 2];
            parts[0] = header;
            parts[1] = ByteBuffer.wrap(meta);
            System.arraycopy(body, 0, parts, 2, body.length);
            long left = 0;
            for (ByteBuffer part : parts) {
                left += part.remaining();
            }
            length += left;
            channel.position(at);
            while (left > 0) {
                left -= channel.write(parts);
            }
            return at;
        }

        /** Null if the range extends beyond the file. */
        byte @Nullable [] read(long at, int count) throws IOException {
            if (at + count > channel.size()) {
                return null;
            }
            ByteBuffer bytes = ByteBuffer.allocate(count);
            while (bytes.hasRemaining()) {
                if (channel.read(bytes, at + bytes.position()) < 0) {
                    throw new EOFException(file.toString());
                }
            }
            return bytes.array();
        }

        void close() throws IOException {
            channel.close();
        }

        void delete() throws IOException {
            channel.close();
            Files.deleteIfExists(file);
        }
    }
}
