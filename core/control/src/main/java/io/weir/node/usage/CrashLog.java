package io.weir.node.usage;

import io.weir.node.state.NodeCalls;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import io.weir.node.support.Worker;
import io.weir.protocol.admin.UsageReport.Crash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The crashes that this node has seen, of others and of itself. Each may have lost the last seconds of a node's counts.
 *
 * <p>A node that is cut off looks like one whose machine has failed. So each removal is stored as a crash, but is not reported while the
 * node is {@link NodeCalls#absent}, and is deleted if the same process returns. Thread-safe.
 */
final class CrashLog {
    private static final Logger LOG = LoggerFactory.getLogger(CrashLog.class);
    private static final NodeCalls.Topic<Integer, Crash[]> CRASHES =
            new NodeCalls.Topic<>("usage-crashes", Integer.class, Crash[].class);
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ";

    /** The request is the id of a member. The reply is whether the process that is called has been that member. */
    private static final NodeCalls.Topic<String, Boolean> SURVIVED =
            new NodeCalls.Topic<>("usage-survived", String.class, Boolean.class);

    private static final Duration SURVIVED_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX = 2_000;

    /** The file {@code counting} is renewed this often while there is traffic, and a lost member is removed within this time. */
    private static final Duration PRECISION = Duration.ofMinutes(1);

    private final SealedFile log;

    /** Exists from the first request until an orderly stop. */
    private final SealedFile counting;

    private final NodeCalls calls;
    private final Worker disk;
    private final InstantSource clock;
    private final List<Crash> crashes = new CopyOnWriteArrayList<>();

    /** The crashes of nodes that may only have been cut off, by the id of the member. */
    private final Map<String, Crash> doubtful = new ConcurrentHashMap<>();

    /** This process has a new id each time it joins again. */
    private final Set<String> ownIds = ConcurrentHashMap.newKeySet();

    private volatile Instant marked = Instant.EPOCH;
    private boolean closed;

    CrashLog(Path folder, NodeCalls calls, Worker disk, InstantSource clock) throws IOException {
        this.calls = calls;
        this.disk = disk;
        this.clock = clock;
        log = log(folder);
        counting = counting(folder);
        Quarantine quarantine = Quarantine.beside(folder);
        try {
            read(log)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .forEach(words -> crashes.add(new Crash(words[0], words[1], words[2])));
            if (!crashes.isEmpty()) {
                writeLog(); // seals the file of an earlier release
            }
        } catch (DamagedException e) {
            quarantine.setAside(
                    log.path(),
                    e.getMessage() + ", so usage reports name earlier crashes only if another node has seen them");
        }
        Optional<Instant> last;
        try {
            last = Optional.of(read(counting)).filter(CrashLog::isTime).map(Instant::parse);
        } catch (DamagedException e) {
            last = Optional.of(Files.getLastModifiedTime(counting.path()).toInstant());
            quarantine.setAside(
                    counting.path(),
                    e.getMessage() + ", so the time of the last crash is taken from the date of the file");
        }
        if (last.isPresent()) {
            add(crash(calls.self(), last.get(), last.get().plus(PRECISION)));
            Files.deleteIfExists(counting.path());
        }
        calls.serve(CRASHES, _ -> established());
        calls.serve(SURVIVED, id -> CompletableFuture.completedFuture(ownIds.contains(id)));
        calls.onChange(this::onMembers);
    }

    private static SealedFile log(Path folder) {
        return SealedFile.ofText(
                folder.resolve("crashes"),
                text -> text.endsWith("\n")
                        && text.lines().allMatch(line -> line.matches("\\S+ " + TIME + " " + TIME)));
    }

    private static SealedFile counting(Path folder) {
        return SealedFile.ofText(folder.resolve("counting"), CrashLog::isTime);
    }

    static void verify(Path folder, FileCheck check) throws IOException {
        for (SealedFile file : List.of(log(folder), counting(folder))) {
            check.read(file.path(), file::read);
        }
    }

    /** Writes damaged files again. */
    synchronized void verify(FileCheck check) throws IOException {
        if (!check.read(log.path(), log::read)) {
            writeLog();
        }
        if (!check.read(counting.path(), counting::read)) {
            write(counting, text(marked));
        }
    }

    private static String read(SealedFile file) throws IOException {
        return new String(file.read().orElse(new byte[0]), StandardCharsets.ISO_8859_1);
    }

    private static boolean isTime(String text) {
        return text.matches(TIME);
    }

    private static Crash crash(String node, Instant from, Instant to) {
        return new Crash(node, text(from), text(to));
    }

    private static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** One thread at a time. */
    void onTraffic() {
        Instant now = clock.instant();
        if (now.isAfter(marked.plus(PRECISION))) {
            marked = now;
            disk.executor().execute(() -> write(counting, text(now)));
        }
    }

    void onLost(String node, String id, Instant time) {
        Crash crash = crash(node, time.minus(PRECISION), time);
        disk.call(() -> {
            doubtful.put(id, crash);
            add(crash);
            doubtful.values().retainAll(crashes);
            return askReturned();
        });
    }

    private void onMembers() {
        calls.nodes().stream().filter(node -> node.name().equals(calls.self())).forEach(self -> ownIds.add(self.id()));
        askReturned();
    }

    /** Never fails. A node that does not reply is asked again at the next change or report. */
    private CompletionStage<?> askReturned() {
        return CompletableFuture.allOf(doubtful.entrySet().stream()
                .filter(lost -> calls.members().contains(lost.getValue().node()))
                .map(lost -> ask(lost.getKey(), lost.getValue()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<?> ask(String id, Crash crash) {
        // An edge node keeps its id.
        CompletionStage<Boolean> survived =
                calls.nodes().stream().anyMatch(node -> node.id().equals(id))
                        ? CompletableFuture.completedFuture(true)
                        : calls.call(crash.node(), SURVIVED, id, SURVIVED_TIMEOUT);
        return survived.thenAcceptAsync(yes -> conclude(id, crash, yes), disk.executor())
                .exceptionally(_ -> null);
    }

    private synchronized void conclude(String id, Crash crash, boolean survived) {
        if (doubtful.remove(id, crash) && survived && crashes.remove(crash)) {
            writeLog();
        }
    }

    private CompletionStage<Crash[]> established() {
        List<String> absent = calls.absent();
        // On the thread of the disk, so that all removals up to now are included.
        return disk.call(this::askReturned)
                .thenCompose(asked -> asked)
                .thenCompose(_ -> disk.call(() -> {
                    Set<String> away = new HashSet<>(absent);
                    away.addAll(calls.absent());
                    return crashes.stream()
                            .filter(crash -> !away.contains(crash.node()) || !doubtful.containsValue(crash))
                            .toArray(Crash[]::new);
                }));
    }

    private void add(Crash crash) {
        addAll(List.of(crash));
    }

    synchronized void addAll(List<Crash> more) {
        List<Crash> added = more.stream()
                .filter(crash -> crash.node().matches("\\S+")
                        && isTime(crash.from())
                        && isTime(crash.to())
                        && !crashes.contains(crash))
                .toList();
        if (!added.isEmpty()) {
            crashes.addAll(added);
            crashes.subList(0, Math.max(0, crashes.size() - MAX)).clear();
            writeLog();
        }
    }

    private void writeLog() {
        write(
                log,
                crashes.stream()
                        .map(one -> one.node() + " " + one.from() + " " + one.to() + "\n")
                        .collect(Collectors.joining()));
    }

    private synchronized void write(SealedFile file, String text) {
        try {
            if (!closed) {
                file.write(text.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be written, so usage reports may not name a crash: {}", file.path(), e.toString());
        }
    }

    synchronized void close() {
        closed = true;
        counting.path().toFile().delete();
    }

    /** Those of the core nodes that reply. */
    CompletionStage<List<Crash>> ofAllNodes() {
        return calls.gather(calls.cores(), node -> calls.call(node, CRASHES, 0, Duration.ofSeconds(3)))
                .thenApply(replies -> replies.byNode().values().stream()
                        .flatMap(Arrays::stream)
                        .toList());
    }

    /** The crashes that edge nodes have noticed of themselves. No core node sees those while all are down. */
    CompletionStage<List<Crash>> ofEdgeNodes() {
        List<String> edges = calls.nodes().stream()
                .filter(node -> !node.core())
                .map(NodeCalls.Node::name)
                .toList();
        return calls.gather(edges, node -> calls.call(node, CRASHES, 0, Duration.ofSeconds(3)))
                .thenApply(replies -> replies.byNode().entrySet().stream()
                        .flatMap(reply -> Stream.of(reply.getValue())
                                .filter(crash -> crash.node().equals(reply.getKey())))
                        .toList());
    }

    /** Several nodes report one crash, with times that overlap. */
    static List<Crash> within(List<Crash> reported, Instant from, Instant to) {
        List<Crash> merged = new ArrayList<>();
        for (Crash crash : reported.stream()
                .sorted(Comparator.comparing(Crash::node)
                        .thenComparing(Crash::from)
                        .thenComparing(Crash::to))
                .toList()) {
            Crash before = merged.isEmpty() ? null : merged.getLast();
            if (before != null
                    && before.node().equals(crash.node())
                    && before.to().compareTo(crash.from()) >= 0) {
                merged.set(
                        merged.size() - 1,
                        new Crash(
                                crash.node(),
                                before.from(),
                                before.to().compareTo(crash.to()) > 0 ? before.to() : crash.to()));
            } else {
                merged.add(crash);
            }
        }
        return merged.stream()
                .filter(crash -> Instant.parse(crash.from()).isBefore(to)
                        && !Instant.parse(crash.to()).isBefore(from))
                .sorted(Comparator.comparing(Crash::from))
                .toList();
    }
}
