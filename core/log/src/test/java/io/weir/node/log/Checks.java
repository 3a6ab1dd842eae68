package io.weir.node.log;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Writes and reads as features do, and compares all that nodes see with what was acknowledged. */
final class Checks {
    static final String SET = "s";
    private static final String UNFOLLOWED = Change.UNFOLLOWED + SET;
    private static final String TABLE = "rows";
    private static final String COUNTS = Change.UNFOLLOWED + "counts";
    private static final String COUNTER = "counter";
    private static final String LAST_OF = "last of ";
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final World world;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Set<String> rejected = new HashSet<>();
    private final Set<List<Object>> counted = new HashSet<>();
    private final Map<Position, Integer> copies = new HashMap<>();
    private final Map<Machine.Run, Map<String, Long>> lastSeen = new HashMap<>();
    private final Map<History, Group> groups = new HashMap<>();
    private final Set<String> excused = new HashSet<>();
    private boolean stopped;
    private boolean formedAnew;
    private String failure = "";

    private record Acknowledged(String id, History history) {}

    Checks(World world) {
        this.world = world;
    }

    /** A failure is kept, because futures and the library would swallow an exception. */
    void expect(boolean holds, String otherwise) {
        if (!holds && failure.isEmpty()) {
            failure = otherwise;
        }
    }

    void requireNoFailure() {
        world.require(failure.isEmpty(), failure);
    }

    /** The voter with this name may be removed. */
    void excuse(String name) {
        excused.add(name);
    }

    void stopped() {
        stopped = true;
    }

    void endExcuses() {
        excused.clear();
        stopped = false;
    }

    /** Only what this node has seen must survive. */
    void formAlone(Machine machine) {
        world.trace(machine.name + " forms the cluster alone");
        Set<String> known = Set.copyOf(machine.run().copy.keySet());
        machine.crash();
        machine.start();
        formedAnew = true;
        machine.run().serverLoop.execute(() -> {
            machine.server().formAlone(world.now);
            History next = machine.status().self().history();
            known.stream().filter(id -> id.startsWith("#")).forEach(id -> acknowledged.add(new Acknowledged(id, next)));
        });
    }

    /** Returns whether a write succeeds in that time. */
    boolean writes(Machine machine, long millis) {
        CompletableFuture<?> done = write(machine, 0, Duration.ofMillis(millis));
        return world.runUntil(millis, done::isDone) && !done.isCompletedExceptionally();
    }

    /** The command is rejected if it is applied a second time. */
    CompletableFuture<?> write(Machine machine, int padding, Duration timeout) {
        Machine.Run run = machine.run();
        long number = world.nextNumber();
        String id = "#" + number;
        Command command = new Command(
                List.of(Change.put(SET, id, "")),
                List.of(
                        Change.put(SET, id, "x"),
                        Change.put(UNFOLLOWED, id, "x"),
                        Change.put(SET, LAST_OF + run.uid, Long.toString(number)),
                        Change.put(SET, "padding", "p".repeat(padding))),
                rows(id));
        return run.client.write(command, timeout).thenAccept(result -> {
            expect(result.isPresent(), id + " was applied twice");
            result.ifPresent(position -> acknowledged.add(new Acknowledged(id, position.history())));
        });
    }

    /** A row for each id, and a count that must reach 1 and no more. */
    private static List<Rows> rows(String id) {
        return List.of(
                Rows.of(TABLE, Rows.Op.EXPECT, List.of(new Row(key(id), Row.NONE))),
                Rows.of(TABLE, Rows.Op.PUT, List.of(new Row(key(id), key(id)))),
                Rows.add(COUNTS, List.of(new Row(key(id), Row.counts(1)), new Row(key(COUNTER), Row.counts(1))), 1, 1));
    }

    private static byte[] key(String id) {
        return id.getBytes(StandardCharsets.UTF_8);
    }

    private static Map<String, Long> counts(Table table) {
        return table.scan(Row.NONE, 10_000).stream()
                .collect(Collectors.toMap(
                        row -> new String(row.key(), StandardCharsets.UTF_8), row -> Row.count(row.value())));
    }

    private static Set<String> ids(Machine.Run run) {
        return run.copy.keySet().stream().filter(id -> id.startsWith("#")).collect(Collectors.toSet());
    }

    /** One of the operations, at random. */
    void use(Machine machine) {
        switch (world.random.nextInt(12)) {
            case 0, 1 -> catchUp(machine);
            case 2 -> read(machine);
            case 3, 4, 5 -> count(machine.run());
            case 6 -> write(machine, world.random.nextInt(3 * LogState.PART_BYTES), TIMEOUT);
            default -> write(machine, 0, Duration.ofMillis(100 + world.random.nextInt(4_000)));
        }
    }

    /** Of the commands that raise the counter from one value, only one succeeds. */
    private void count(Machine.Run run) {
        String before = run.copy.getOrDefault(COUNTER, "");
        String after = Long.toString(before.isEmpty() ? 1 : Long.parseLong(before) + 1);
        String id = "#" + world.nextNumber();
        Command command = new Command(
                List.of(Change.put(SET, COUNTER, before)),
                List.of(
                        Change.between(SET, COUNTER, before, after),
                        Change.put(SET, id, "x"),
                        Change.put(UNFOLLOWED, id, "x")),
                rows(id));
        run.client.write(command, TIMEOUT).thenAccept(result -> counted(id, after, result));
    }

    private void counted(String id, String value, Optional<Position> result) {
        if (result.isPresent()) {
            expect(counted.add(List.of(result.get().history(), value)), "two commands have counted to " + value);
            acknowledged.add(new Acknowledged(id, result.get().history()));
        } else if (!formedAnew) {
            rejected.add(id);
        }
    }

    CompletableFuture<?> catchUp(Machine machine) {
        Machine.Run run = machine.run();
        int count = acknowledged.size();
        return run.client.catchUp(TIMEOUT).thenRun(() -> has(run.copy, count, run.position.history(), machine.name));
    }

    private void read(Machine machine) {
        int count = acknowledged.size();
        machine.run().client.read(UNFOLLOWED, TIMEOUT).thenAccept(texts -> {
            // The reply does not name its history.
            if (!formedAnew && count > 0) {
                has(texts, count, acknowledged.getFirst().history(), "a read");
            }
        });
    }

    void hasAll(Machine.Run run) {
        run.tables().ifPresent(tables -> {
            Map<String, Long> counts = new HashMap<>(counts(tables.table(COUNTS)));
            long sum = Objects.requireNonNullElse(counts.remove(COUNTER), 0L);
            expect(
                    sum == counts.size() && counts.values().stream().allMatch(count -> count == 1),
                    run.name() + " has counted a command twice, or not at all");
            expect(
                    counts.keySet().equals(counts(tables.table(TABLE)).keySet()),
                    run.name() + " has tables that differ");
        });
        has(run.copy, acknowledged.size(), run.position.history(), run.name());
        requireNoFailure();
    }

    private void has(Map<String, String> texts, int count, History history, String reader) {
        for (Acknowledged write : acknowledged.subList(0, count)) {
            if (write.history().equals(history) && !texts.containsKey(write.id())) {
                expect(false, reader + " lacks the acknowledged " + write.id());
            }
        }
        expect(rejected.stream().noneMatch(texts::containsKey), reader + " has a rejected command");
    }

    void moved(Machine.Run run, Position next) {
        if (next.isProvisional()) {
            return;
        }
        Position before = run.position;
        boolean sameHistory = next.history().equals(before.history());
        expect(
                sameHistory
                        ? next.index() >= before.index()
                        : !before.history().exists() || next.history().replaces(before.history()),
                "a copy has gone back");
        // A voter's tables may be ahead of its client.
        Set<String> rows = counts(run.client.table(TABLE)).keySet();
        expect(
                run.isCore() ? rows.containsAll(ids(run)) : rows.equals(ids(run)),
                run.name() + " has other rows than entries");
        int hash = run.copy.hashCode();
        expect(copies.computeIfAbsent(next, _ -> hash) == hash, "two copies differ at one position");
        Map<String, Long> last = lastSeen.computeIfAbsent(run, _ -> new HashMap<>());
        if (!sameHistory) {
            last.clear();
        }
        run.copy.forEach((id, text) -> {
            if (id.startsWith(LAST_OF)) {
                long number = Long.parseLong(text);
                expect(number >= Objects.requireNonNullElse(last.put(id, number), 0L), "commands have changed places");
            }
        });
    }

    /** A leader announces each final group. */
    void sent(Frame frame) {
        if (frame instanceof Frame.Hello hello && hello.group() != null) {
            Group next = hello.group();
            Group before = groups.getOrDefault(hello.from().history(), Group.NONE);
            expect(next.index() != before.index() || next.equals(before), "two groups are final at one index");
            if (next.index() > before.index()) {
                world.trace(
                        "voters " + next.voters().stream().map(VoterId::name).toList() + " of "
                                + next.members().size() + " at " + next.index());
                groups.put(hello.from().history(), next);
                for (VoterId voter : before.voters()) {
                    expect(
                            next.votes(voter.id()) || stopped || excused.contains(voter.name()),
                            "a voter was removed without a reason");
                }
            }
        }
    }
}
