package io.weir.node.usage;

import io.weir.config.model.EnumNames;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.usage.ClusterUsage.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the counts of all nodes: one segment for each period and origin. Counts only grow, so of two copies the one with more
 * requests is the newer, and copying is idempotent. Every node sums up hours and days itself, also for origins that are gone.
 * A segment whose file is damaged stays known as lost until it is copied again, so that reports can say what they lack. Thread-safe;
 * blocks on the disk.
 */
final class UsageStore {
    private static final Logger LOG = LoggerFactory.getLogger(UsageStore.class);

    private static final Map<Step, Long> KEPT_DAYS = Map.of(Step.MINUTE, 1L, Step.HOUR, 90L, Step.DAY, 731L);
    private static final int MAX_LISTED = 2_000;

    /** After its end, so that the other nodes fetch the last change of a minute and not all of it. */
    private static final long MERGE_AFTER_SECONDS = 15;

    private final Path folder;
    private final long maxBytes;
    private final InstantSource clock;
    private final Map<Step, NavigableMap<Long, Map<Long, Stored>>> periods = new EnumMap<>(Step.class);
    private final NavigableMap<Long, Segment> changes = new TreeMap<>();

    /** By {@link Segment#period}: segments with more requests than this node has a file for. */
    private final Map<Segment, Segment> lost = new LinkedHashMap<>();

    private final UsageFiles files;

    private final Map<Step, Long> trimmedUntil = new ConcurrentHashMap<>();
    private final long epoch = new SecureRandom().nextLong();
    private long sequence;
    private volatile int damaged;
    private volatile Runnable onDamage = () -> {};

    /** The {@link #sequence} of the last addition to {@link #lost}. */
    private long lostSequence;

    private UsageInventory inventory = UsageInventory.NONE;

    /** @param start in seconds since 1970 */
    record Segment(Step step, long start, long origin, long requests) {
        /** Equal for all copies. */
        Segment period() {
            return periodOf(this, step);
        }
    }

    /** @param after 0 for a whole table. Otherwise it is a {@link UsageTable#takeChange change} of the table with that many requests */
    @SuppressWarnings("ArrayRecordComponent") // compared by identity
    record Content(Segment segment, long after, byte[] bytes) {
        Content(Segment segment, byte[] bytes) {
            this(segment, 0, bytes);
        }

        boolean hasAllRows() {
            return after == 0;
        }

        static long size(List<Content> contents) {
            return contents.stream().mapToLong(content -> content.bytes.length).sum();
        }
    }

    /** A position in the changes of one store since it was opened. */
    record Cursor(long epoch, long sequence) {}

    /** @param lost all that the node has lost, if that has grown since the cursor */
    record Listing(List<Segment> segments, Cursor next, boolean more, List<Segment> lost) {}

    /** Takes the counts of a report. */
    interface Reader {
        void add(Content content) throws IOException;
    }

    private record Stored(Segment segment, long bytes, long sequence) {}

    UsageStore(Path folder, long maxBytes, InstantSource clock) throws IOException {
        this.folder = folder;
        this.maxBytes = maxBytes;
        this.clock = clock;
        files = new UsageFiles(folder);
        UsageFiles.Opened opened = files.open();
        opened.stored().forEach(this::index);
        readInventory(opened.lost());
        for (Step step : List.of(Step.MINUTE, Step.HOUR)) {
            Step longer = longer(step);
            Long without = of(longer)
                    .lowerKey(LongStream.concat(
                                    of(step).keySet().stream().mapToLong(start -> start),
                                    lost.values().stream()
                                            .filter(segment -> segment.step == step)
                                            .mapToLong(Segment::start))
                            .map(longer::floor)
                            .min()
                            .orElse(Long.MAX_VALUE));
            trimmedUntil.put(step, without == null ? 0 : Math.min(without + longer.seconds, longer.floor(now())));
        }
    }

    private void readInventory(List<Segment> orphans) throws IOException {
        Quarantine quarantine = Quarantine.beside(folder);
        try {
            inventory = UsageInventory.read(folder);
        } catch (DamagedException e) {
            quarantine.setAside(
                    UsageInventory.file(folder),
                    e.getMessage() + ", so reports no longer show earlier losses of usage");
        }
        List<Segment> gone = inventory.stored().stream().filter(this::needs).toList();
        if (!gone.isEmpty()) {
            quarantine.setAside(
                    UsageFiles.file(folder, gone.getFirst()), missing(folder, gone) + UsageFiles.FETCHED_AGAIN);
        }
        noteLost(
                Stream.of(inventory.lost(), gone, orphans).flatMap(List::stream).toList());
    }

    private static String missing(Path folder, List<Segment> gone) {
        return UsageFiles.file(folder, gone.getFirst())
                + (gone.size() == 1 ? " is missing" : " and " + (gone.size() - 1) + " more files of usage are missing");
    }

    /** Unless this node has them. Those of other nodes count too: no copy may be left. */
    synchronized void noteLost(List<Segment> segments) {
        long before = sequence;
        for (Segment segment : segments) {
            Segment known = lost.get(segment.period());
            if (needs(segment) && (known == null || known.requests < segment.requests)) {
                lost.put(segment.period(), segment);
                lostSequence = ++sequence;
            }
        }
        if (sequence != before) {
            tryWriteInventory();
        }
    }

    /** Leaves out what is about to be deleted. */
    private synchronized void writeInventory() throws IOException {
        lost.values().removeIf(segment -> segment.start < keptSince(segment.step));
        UsageInventory next = new UsageInventory(
                changes.values().stream()
                        .filter(segment -> segment.start >= keptSince(segment.step) && files.isWritten(segment))
                        .toList(),
                List.copyOf(lost.values()));
        if (!next.equals(inventory)) {
            next.write(folder);
            inventory = next;
        }
    }

    /** Leaves one file for each segment. */
    void close() throws IOException {
        tryWriteInventory();
        merge(Long.MAX_VALUE);
    }

    private void tryWriteInventory() {
        try {
            writeInventory();
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", UsageInventory.file(folder), e.toString());
        }
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    private static Step longer(Step step) {
        return step == Step.MINUTE ? Step.HOUR : Step.DAY;
    }

    private static Step shorter(Step step) {
        return step == Step.DAY ? Step.HOUR : Step.MINUTE;
    }

    private NavigableMap<Long, Map<Long, Stored>> of(Step step) {
        return periods.computeIfAbsent(step, _ -> new TreeMap<>());
    }

    private @Nullable Stored find(Segment segment) {
        return of(segment.step).getOrDefault(segment.start, Map.of()).get(segment.origin);
    }

    /** The requests of this node's copy, or -1 if it has none. */
    synchronized long held(Segment segment) {
        Stored known = find(segment);
        return known == null ? -1 : known.segment.requests;
    }

    synchronized boolean needs(Segment segment) {
        return segment.start >= keptSince(segment.step) && held(segment) < segment.requests;
    }

    /**
     * On return the segment, or a newer one, is on the disk. If the disk fails, it waits in memory for {@link #flush}.
     *
     * @return false for a change that cannot be stored, because this node lacks what came before it
     */
    synchronized boolean put(Content content) throws IOException {
        long held = held(content.segment);
        if (held >= content.segment.requests) {
            return true;
        }
        if (!content.hasAllRows() && held < content.after) {
            return false;
        }
        Stored old = find(content.segment);
        files.add(content, old == null ? null : old.segment);
        long before = old == null || content.hasAllRows() ? 0 : old.bytes;
        index(content.segment, before + UsageFiles.onDisk(content.bytes.length));
        return true;
    }

    /** Writes the segments that wait in memory. */
    synchronized void flush() throws IOException {
        files.flush();
    }

    private void index(Segment segment, long bytes) {
        Stored old = find(segment);
        if (old != null) {
            changes.remove(old.sequence);
        }
        lost.computeIfPresent(segment.period(), (_, known) -> known.requests > segment.requests ? known : null);
        changes.put(++sequence, segment);
        enter(new Stored(segment, bytes, sequence));
    }

    private void enter(Stored stored) {
        of(stored.segment.step)
                .computeIfAbsent(stored.segment.start, _ -> new TreeMap<>())
                .put(stored.segment.origin, stored);
    }

    private void forget(Stored stored) {
        changes.remove(stored.sequence);
        of(stored.segment.step).computeIfPresent(stored.segment.start, (_, origins) -> {
            origins.remove(stored.segment.origin);
            return origins.isEmpty() ? null : origins;
        });
    }

    /** The newest copy of the segment, as a whole. What is damaged is set aside, and counts as lost. */
    Optional<Content> get(Segment segment) throws IOException {
        return get(segment, true);
    }

    /** @param consumers false if the rows by consumer will not be read */
    private Optional<Content> get(Segment segment, boolean consumers) throws IOException {
        List<Content> chain = since(segment, -1);
        if (chain.size() <= 1) {
            return chain.stream().findFirst();
        }
        byte[] merged = UsageTable.merge(chain.stream().map(Content::bytes).toList(), consumers);
        return Optional.of(new Content(chain.getLast().segment, merged));
    }

    /** What another node must {@link #put}, in this order, if it has {@link #held} that many requests of the segment. */
    List<Content> since(Segment segment, long held) throws IOException {
        return since(segment, held, _ -> {});
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // the lock is held
    private synchronized List<Content> since(Segment segment, long held, Consumer<String> onDamaged)
            throws IOException {
        Stored stored = find(segment);
        if (stored == null) {
            return List.of();
        }
        UsageFiles.Read read = files.read(stored.segment, held);
        read.damage().ifPresent(damage -> {
            onDamaged.accept(damage.reason());
            forget(stored);
            damage.left().ifPresent(left -> index(left, stored.bytes));
            noteLost(List.of(stored.segment));
            damaged++;
            onDamage.run();
        });
        return read.contents();
    }

    void verifySegments(FileCheck check) throws IOException {
        for (Segment segment : stored()) {
            for (Path file : filesOf(segment)) {
                check.count(file);
            }
            since(segment, -1, check::found);
        }
    }

    private synchronized List<Path> filesOf(Segment segment) {
        return files.files(segment);
    }

    /** Reads all files. */
    void verify(FileCheck check) throws IOException {
        verifySegments(check);
        synchronized (this) {
            if (!check.read(UsageInventory.file(folder), () -> UsageInventory.read(folder))) {
                inventory = UsageInventory.NONE;
                writeInventory();
            }
        }
    }

    private synchronized List<Segment> stored() {
        return List.copyOf(changes.values());
    }

    /** Reads the files of a stopped node. */
    static void verify(Path folder, FileCheck check) throws IOException {
        Map<Segment, Long> requests =
                UsageFiles.verify(folder, check).stream().collect(Collectors.toMap(Segment::period, Segment::requests));
        check.read(UsageInventory.file(folder), () -> {
            List<Segment> gone = UsageInventory.read(folder).stored().stream()
                    .filter(segment -> requests.getOrDefault(segment.period(), -1L) < segment.requests)
                    .toList();
            if (!gone.isEmpty()) {
                throw new DamagedException(missing(folder, gone));
            }
        });
    }

    /** The listener runs after a file has been found damaged. It must not block. */
    void onDamage(Runnable listener) {
        onDamage = listener;
    }

    /** How many files were found damaged. */
    int damaged() {
        return damaged;
    }

    synchronized Listing changesAfter(Cursor cursor) {
        long after = cursor.epoch == epoch ? cursor.sequence : 0;
        List<Map.Entry<Long, Segment>> found = changes.tailMap(after, false).entrySet().stream()
                .limit(MAX_LISTED)
                .toList();
        boolean more = found.size() == MAX_LISTED;
        return new Listing(
                found.stream().map(Map.Entry::getValue).toList(),
                new Cursor(epoch, more ? found.get(MAX_LISTED - 1).getKey() : sequence),
                more,
                after < lostSequence ? List.copyOf(lost.values()) : List.of());
    }

    /** Does not block. */
    long keptSince(Step step) {
        return Math.max(
                longer(step).floor(now() - KEPT_DAYS.getOrDefault(step, 0L) * Step.DAY.seconds),
                trimmedUntil.getOrDefault(step, 0L));
    }

    /** The finest resolution that is kept for this time. */
    Step resolutionAt(long second) {
        return second >= keptSince(Step.MINUTE) ? Step.MINUTE : second >= keptSince(Step.HOUR) ? Step.HOUR : Step.DAY;
    }

    /** The fewest segments, none longer than {@code longest}, that contain each request of the period once. */
    synchronized List<Segment> covering(long from, long to, Step longest) {
        return covering(from, to, longest, List.of());
    }

    /** @param absent count as if they were stored */
    private List<Segment> covering(long from, long to, Step longest, Collection<Segment> absent) {
        Map<Segment, List<Segment>> parts = longest == Step.MINUTE
                ? new LinkedHashMap<>()
                : byPeriod(covering(from, to, shorter(longest), absent), longest);
        long end = Math.max(from, longest.floor(to));
        Stream.concat(
                        of(longest).subMap(from, end).values().stream()
                                .flatMap(origins -> origins.values().stream())
                                .map(Stored::segment),
                        absent.stream()
                                .filter(segment ->
                                        segment.step == longest && segment.start >= from && segment.start < end))
                .forEachOrdered(segment -> parts.merge(
                        segment.period(),
                        List.of(segment),
                        (finer, whole) -> requests(finer) > requests(whole) ? finer : whole));
        return parts.values().stream().flatMap(List::stream).toList();
    }

    /** Reads the {@link #covering} segments. Returns the number of requests of the period that they lack because of damage. */
    long read(long from, long to, Step longest, boolean consumers, Reader reader) throws IOException {
        List<Segment> segments;
        long lacking;
        synchronized (this) {
            segments = covering(from, to, longest);
            lacking = lost.isEmpty() ? 0 : requests(covering(from, to, longest, lost.values())) - requests(segments);
        }
        for (Segment segment : segments) {
            Optional<Content> content = get(segment, consumers);
            if (content.isPresent()) {
                reader.add(content.get());
            }
            lacking += Math.max(
                    0,
                    segment.requests
                            - content.map(read -> read.segment.requests).orElse(0L));
        }
        return lacking;
    }

    /** The lost segments whose requests no other segment has. */
    synchronized List<Segment> lacking() {
        return lost.isEmpty()
                ? List.of()
                : covering(0, Long.MAX_VALUE, Step.DAY, lost.values()).stream()
                        .filter(segment -> segment.equals(lost.get(segment.period()))
                                && requests(parts(segment)) < segment.requests)
                        .toList();
    }

    /** What this node has of the period and origin of this segment. */
    private synchronized List<Segment> parts(Segment period) {
        return covering(period.start, period.start + period.step.seconds, period.step).stream()
                .filter(part -> part.origin == period.origin)
                .toList();
    }

    /** A sum lacks what its parts lack, also after they have expired. */
    private synchronized void sumUpLosses(Step step, long until) {
        if (!lost.isEmpty()) {
            noteLost(byPeriod(covering(0, until, step, lost.values()), step).entrySet().stream()
                    .map(period -> new Segment(
                            step, period.getKey().start, period.getKey().origin, requests(period.getValue())))
                    .toList());
        }
    }

    private static Segment periodOf(Segment segment, Step step) {
        return new Segment(step, step.floor(segment.start), segment.origin, 0);
    }

    private static Map<Segment, List<Segment>> byPeriod(List<Segment> segments, Step step) {
        return segments.stream()
                .collect(Collectors.groupingBy(
                        segment -> periodOf(segment, step), LinkedHashMap::new, Collectors.toList()));
    }

    private static long requests(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::requests).sum();
    }

    /**
     * Sums up the hours and days that are over, deletes what is too old or exceeds the disk limit, and merges the changes of minutes that
     * are over. Returns whether other minutes have changes. One thread at a time.
     */
    boolean compact() throws IOException {
        long settled = now() - Step.MINUTE.seconds;
        for (Step step : List.of(Step.HOUR, Step.DAY)) {
            for (var period :
                    byPeriod(covering(0, step.floor(settled), step), step).entrySet()) {
                if (period.getValue().getFirst().step != step) {
                    sumUp(period.getKey(), period.getValue());
                }
            }
            sumUpLosses(step, step.floor(settled));
        }
        flush(); // the parts of a sum must stay until it is on the disk
        for (Step step : Step.values()) {
            limit(step, longer(step).floor(settled));
        }
        trim();
        merge(now() - Step.MINUTE.seconds - MERGE_AFTER_SECONDS);
        return !unmerged().isEmpty();
    }

    private synchronized List<Segment> unmerged() {
        return files.unmerged();
    }

    private void merge(long latestStart) throws IOException {
        for (Segment period : unmerged()) {
            Optional<Content> whole = period.start <= latestStart ? get(period) : Optional.empty();
            if (whole.isPresent()) {
                replace(whole.get());
            }
        }
    }

    /** It keeps its place in the listing, since no other node needs it again. */
    private synchronized void replace(Content whole) throws IOException {
        Stored stored = find(whole.segment);
        if (stored != null && stored.segment.equals(whole.segment)) {
            files.replace(whole);
            enter(new Stored(stored.segment, UsageFiles.onDisk(whole.bytes.length), stored.sequence));
        }
    }

    private void sumUp(Segment period, List<Segment> parts) throws IOException {
        put(sum(period, parts));
    }

    private Content sum(Segment period, List<Segment> parts) throws IOException {
        UsageTable sum = new UsageTable();
        for (Segment part : parts) {
            Optional<Content> content = get(part);
            if (content.isPresent()) {
                sum.add(content.get().bytes);
            }
        }
        return new Content(new Segment(period.step, period.start, period.origin, sum.requests()), sum.encode());
    }

    /** All segments, and the hours and days that are not summed up yet: their parts may be too old to keep when they are restored. */
    synchronized List<Segment> exported() {
        Set<Segment> periods = new LinkedHashSet<>();
        for (Segment segment : changes.values()) {
            for (Step step : EnumSet.range(segment.step, Step.DAY)) {
                periods.add(periodOf(segment, step));
            }
        }
        return List.copyOf(periods);
    }

    /** The counts of one of {@link #exported}. Not while {@link #compact} runs. */
    Optional<Content> export(Segment period) throws IOException {
        List<Segment> parts = parts(period);
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        Optional<Content> content =
                parts.getFirst().step == period.step ? get(period) : Optional.of(sum(period, parts));
        if (content.map(read -> read.segment.requests).orElse(0L) < requests(parts)) {
            throw new DamagedException("a file of usage was damaged while the backup was written");
        }
        return content;
    }

    /** @param summedUntil later segments are not part of a longer one yet, and must stay */
    private synchronized void limit(Step step, long summedUntil) {
        List<Stored> newestFirst = of(step).descendingMap().values().stream()
                .flatMap(origins -> origins.values().stream())
                .toList();
        long bytes = 0;
        for (Stored stored : newestFirst) {
            bytes += stored.bytes;
            long until = Math.min(summedUntil, longer(step).ceiling(stored.segment.start + 1));
            if (bytes > maxBytes / KEPT_DAYS.size() && until > keptSince(step)) {
                trimmedUntil.put(step, until);
                LOG.warn(
                        "usage by {} is kept only from {} on: raise weir.usage.max-disk to keep more",
                        EnumNames.of(step),
                        Instant.ofEpochSecond(until));
            }
        }
    }

    /** The inventory comes first, so that a crash leaves no file that seems to be missing. */
    private synchronized void trim() throws IOException {
        List<Stored> expired = Stream.of(Step.values())
                .flatMap(step -> of(step).headMap(keptSince(step)).values().stream())
                .flatMap(origins -> origins.values().stream())
                .toList();
        tryWriteInventory();
        for (Stored stored : expired) {
            files.delete(stored.segment);
            forget(stored);
        }
    }
}
