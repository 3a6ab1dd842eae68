package io.weir.node.usage;

import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.node.usage.UsageStore.Content;
import io.weir.node.usage.UsageStore.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of a {@link UsageStore}. A segment is a <b>chain</b>: a file with a whole table, and a file for each change since then. Only
 * recent minutes have changes. What the disk does not take waits in memory, and is read like the rest. Not thread-safe; blocks.
 */
final class UsageFiles {
    static final String FETCHED_AGAIN = "; the counts are fetched again if another node has them";

    /** The suffixes have the version of the format. */
    private static final Pattern NAME = Pattern.compile(
            "(MINUTE|HOUR|DAY)-(\\d{1,18})-([0-9a-f]{1,16})-(\\d{1,18})(?:\\.usage1|-after-(\\d{1,18})\\.change1)");

    private static final int BLOCK_BYTES = 4096;
    private static final int MAX_UNWRITTEN_BYTES = 16 << 20;

    private final Path folder;
    private final Quarantine quarantine;

    /** By period. Leaves out the segments that are just one file, which are nearly all. */
    private final Map<Segment, Chain> chains = new LinkedHashMap<>();

    /** Names one file. See {@link Content}. */
    private record Part(Segment segment, long after) {
        static Optional<Part> of(Path file) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (!name.matches()) {
                return Optional.empty();
            }
            Segment segment = new Segment(
                    Step.valueOf(name.group(1)),
                    Long.parseLong(name.group(2)),
                    Long.parseUnsignedLong(name.group(3), 16),
                    Long.parseLong(name.group(4)));
            return Optional.of(new Part(segment, name.group(5) == null ? 0 : Long.parseLong(name.group(5))));
        }

        Path in(Path folder) {
            return folder.resolve(segment.step() + "-" + segment.start() + "-" + Long.toHexString(segment.origin())
                    + "-" + segment.requests() + (after == 0 ? ".usage1" : "-after-" + after + ".change1"));
        }
    }

    /** @param unwritten follow the files, or replace them if the first is whole. The files stay until then */
    private record Chain(List<Part> written, List<Content> unwritten) {
        Chain() {
            this(new ArrayList<>(), new ArrayList<>());
        }

        Segment newestFile() {
            return written.getLast().segment;
        }
    }

    /**
     * @param outdated were replaced by a whole table just before a crash
     * @param orphans changes that follow a missing file
     */
    private record Scan(Collection<Chain> chains, List<Part> outdated, List<Part> orphans) {}

    /** @param stored the newest segment of each chain, with the bytes that the chain takes on the disk */
    record Opened(Map<Segment, Long> stored, List<Segment> lost) {}

    /** @param left what remains of the segment, if anything */
    record Damage(String reason, Optional<Segment> left) {}

    /** @param contents in their order, up to the damage */
    record Read(List<Content> contents, Optional<Damage> damage) {}

    UsageFiles(Path folder) throws IOException {
        this.folder = folder;
        quarantine = Quarantine.beside(folder);
        PrivateFiles.open(folder);
    }

    /** Call first. Removes what a crash has left. */
    Opened open() throws IOException {
        for (Path file : Folders.list(folder)) {
            if (file.toString().endsWith(".new")) {
                Files.deleteIfExists(file);
            }
        }
        Scan scan = scan(folder);
        delete(scan.outdated);
        if (!scan.orphans.isEmpty()) {
            quarantine.setAside(scan.orphans.getFirst().in(folder), orphaned(folder, scan) + FETCHED_AGAIN);
            delete(scan.orphans);
        }
        Map<Segment, Long> stored = new LinkedHashMap<>();
        for (Chain chain : scan.chains) {
            long bytes = 0;
            for (Part part : chain.written) {
                bytes += onDisk(Files.size(part.in(folder)));
            }
            stored.put(chain.newestFile(), bytes);
            keep(chain.newestFile(), chain);
        }
        return new Opened(stored, scan.orphans.stream().map(Part::segment).toList());
    }

    private static Scan scan(Path folder) throws IOException {
        Map<Segment, Chain> chains = new LinkedHashMap<>();
        Scan scan = new Scan(chains.values(), new ArrayList<>(), new ArrayList<>());
        List<Part> wholeOnesFirst = Folders.list(folder).stream()
                .flatMap(file -> Part.of(file).stream())
                .sorted(Comparator.comparingLong(Part::after).thenComparingLong(part -> -part.segment.requests()))
                .toList();
        for (Part part : wholeOnesFirst) {
            Chain chain = chains.get(part.segment.period());
            long requests = chain == null ? -1 : chain.newestFile().requests();
            if (part.segment.requests() <= requests) {
                scan.outdated.add(part);
            } else if (part.after == 0 || part.after <= requests) {
                chains.computeIfAbsent(part.segment.period(), _ -> new Chain())
                        .written
                        .add(part);
            } else {
                scan.orphans.add(part);
            }
        }
        return scan;
    }

    private static String orphaned(Path folder, Scan scan) {
        return "the file before " + scan.orphans.getFirst().in(folder) + " is missing";
    }

    /** Reads the files of a stopped node. Returns the newest segment of each chain. */
    static List<Segment> verify(Path folder, FileCheck check) throws IOException {
        for (Path file : Folders.list(folder)) {
            if (Part.of(file).isPresent()) {
                check.read(file, () -> readIntact(file));
            }
        }
        Scan scan = scan(folder);
        if (!scan.orphans.isEmpty()) {
            check.found(orphaned(folder, scan));
        }
        return scan.chains.stream().map(Chain::newestFile).toList();
    }

    static long onDisk(long bytes) {
        return (bytes / BLOCK_BYTES + 1) * BLOCK_BYTES;
    }

    /** The file that has the segment as a whole. */
    static Path file(Path folder, Segment segment) {
        return new Part(segment, 0).in(folder);
    }

    List<Path> files(Segment stored) {
        return chain(stored).written.stream().map(part -> part.in(folder)).toList();
    }

    /** @param stored the newest segment of its period, here and in all other methods */
    private Chain chain(Segment stored) {
        Chain chain = chains.get(stored.period());
        return chain != null ? chain : new Chain(new ArrayList<>(List.of(new Part(stored, 0))), new ArrayList<>());
    }

    private void keep(Segment segment, Chain chain) {
        if (chain.written.size() > 1 || !chain.unwritten.isEmpty()) {
            chains.put(segment.period(), chain);
        } else {
            chains.remove(segment.period());
        }
    }

    /** On return the content is on the disk. If the disk fails, it waits in memory for {@link #flush}. */
    void add(Content content, @Nullable Segment stored) throws IOException {
        Chain chain = stored == null ? new Chain() : chain(stored);
        try {
            if (!content.hasAllRows()) {
                flush(chain);
            }
            write(chain, content);
        } catch (IOException e) {
            if (unwrittenBytes() > MAX_UNWRITTEN_BYTES) {
                throw e;
            }
            if (content.hasAllRows()) {
                chain.unwritten.clear();
            }
            chain.unwritten.add(content);
        } finally {
            keep(content.segment(), chain);
        }
    }

    /** Replaces a chain by the same counts in one file. */
    void replace(Content whole) throws IOException {
        Chain chain = chain(whole.segment());
        write(chain, whole);
        keep(whole.segment(), chain);
    }

    private long unwrittenBytes() {
        return chains.values().stream()
                .mapToLong(chain -> Content.size(chain.unwritten))
                .sum();
    }

    /** Writes all that waits in memory. */
    void flush() throws IOException {
        for (Map.Entry<Segment, Chain> chain : new LinkedHashMap<>(chains).entrySet()) {
            flush(chain.getValue());
            keep(chain.getKey(), chain.getValue());
        }
    }

    private void flush(Chain chain) throws IOException {
        for (Content content : List.copyOf(chain.unwritten)) {
            write(chain, content);
        }
    }

    private void write(Chain chain, Content content) throws IOException {
        Part part = new Part(content.segment(), content.after());
        PrivateFiles.replace(part.in(folder), ByteBuffer.wrap(content.bytes()));
        List<Part> replaced = content.hasAllRows() ? List.copyOf(chain.written) : List.of();
        chain.written.removeAll(replaced);
        chain.written.add(part);
        chain.unwritten.removeIf(held -> held.segment().requests() <= part.segment.requests());
        delete(replaced.stream().filter(old -> !old.equals(part)).toList());
    }

    boolean isWritten(Segment stored) {
        return chain(stored).unwritten.isEmpty();
    }

    /** The periods that have files with changes. */
    List<Segment> unmerged() {
        return chains.keySet().stream()
                .filter(period -> chain(period).written.size() > 1)
                .toList();
    }

    /** What a copy with so many requests lacks. A damaged file is set aside, and the chain then ends before it. */
    Read read(Segment stored, long held) throws IOException {
        Chain chain = chain(stored);
        List<Content> contents = new ArrayList<>();
        boolean replaced =
                !chain.unwritten.isEmpty() && chain.unwritten.getFirst().hasAllRows();
        for (int i = 0; !replaced && i < chain.written.size(); i++) {
            Part part = chain.written.get(i);
            try {
                if (part.segment.requests() > held) {
                    contents.add(new Content(part.segment, part.after, readIntact(part.in(folder))));
                }
            } catch (DamagedException e) {
                quarantine.setAside(part.in(folder), e.getMessage() + FETCHED_AGAIN);
                delete(chain.written.subList(i + 1, chain.written.size()));
                chain.written.subList(i, chain.written.size()).clear();
                chain.unwritten.clear();
                keep(stored, chain);
                Optional<Segment> left = i == 0 ? Optional.empty() : Optional.of(chain.newestFile());
                return new Read(contents, Optional.of(new Damage(String.valueOf(e.getMessage()), left)));
            }
        }
        chain.unwritten.stream()
                .filter(content -> content.segment().requests() > held)
                .forEach(contents::add);
        return new Read(contents, Optional.empty());
    }

    private static byte[] readIntact(Path file) throws IOException {
        if (Files.notExists(file)) {
            throw new DamagedException(file + " is missing");
        }
        byte[] bytes = SealedFile.bytesOf(file);
        if (!UsageTable.isIntact(bytes)) {
            throw new DamagedException(file + " is damaged");
        }
        return bytes;
    }

    void delete(Segment stored) throws IOException {
        delete(chain(stored).written);
        chains.remove(stored.period());
    }

    /** From the end, so that a crash leaves no orphan. */
    private void delete(List<Part> parts) throws IOException {
        for (int i = parts.size() - 1; i >= 0; i--) {
            Files.deleteIfExists(parts.get(i).in(folder));
        }
    }
}
