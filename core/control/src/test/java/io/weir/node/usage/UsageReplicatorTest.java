package io.weir.node.usage;

import static io.weir.node.testkit.TestUsage.request;
import static io.weir.node.usage.UsageTableTest.allRows;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.ExchangeRecord;
import io.weir.node.support.Folders;
import io.weir.node.support.Worker;
import io.weir.node.testkit.Damage;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.node.usage.UsageStore.Content;
import io.weir.node.usage.UsageStore.Cursor;
import io.weir.node.usage.UsageStore.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A minute is stored and copied as changes. */
class UsageReplicatorTest {
    private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");
    private static final Cursor BEGINNING = new Cursor(0, 0);

    @TempDir
    private Path folder;

    private final LocalCalls network = new LocalCalls("none");
    private final Worker disk = new Worker("test");
    private volatile Instant now = START;

    /** What the requests give without changes, by the start of the minute. Only one node counts. */
    private final Map<Long, UsageTable> expected = new HashMap<>();

    private final UsageQueue expectedRequests = new UsageQueue(() -> {}, null);
    private int customers;

    /** A new one of the same name is a restart after a crash. */
    private final class Node {
        final LocalCalls calls;
        final Path files;
        final UsageStore store;
        final UsageReplicator replicator;
        final UsageQueue loop;

        Node(String name) throws IOException {
            calls = network.join(name);
            files = folder.resolve(name);
            store = new UsageStore(files, 1L << 30, () -> now);
            UsageCollector collector = new UsageCollector(() -> now, Optional.empty(), "eu");
            loop = collector.forLoop(() -> {});
            replicator = new UsageReplicator(collector, store, calls, disk, () -> {});
        }

        void count(int customer) {
            ExchangeRecord request = request("r", "customer-" + customer, 200, 1 + customer % 50);
            loop.accept(request);
            expectedRequests.accept(request);
            long second = now.getEpochSecond();
            UsageTable minute = expected.computeIfAbsent(Step.MINUTE.floor(second), _ -> new UsageTable("eu"));
            expectedRequests.drain((key, _, _, bytesIn, bytesOut, micros, cost) ->
                    minute.add(key, false, bytesIn, bytesOut, micros, cost, second));
        }

        void saveNewCustomers(int number) {
            for (int i = 0; i < number; i++) {
                count(customers++);
            }
            replicator.save().join();
            disk.call(() -> true).join();
        }

        void pull(Node from) {
            replicator
                    .pull(from.calls.self(), BEGINNING, 0)
                    .toCompletableFuture()
                    .join();
        }

        List<Segment> segments() {
            return store.changesAfter(BEGINNING).segments();
        }

        List<Path> files(String suffix) throws IOException {
            return Folders.list(files).stream()
                    .filter(file -> file.toString().endsWith(suffix))
                    .toList();
        }

        void assertComplete() throws IOException {
            Map<Long, Map<List<Object>, String>> rows = new HashMap<>();
            long lacking = store.read(0, Long.MAX_VALUE, Step.MINUTE, true, content -> {
                assertThat(rows.put(content.segment().start(), allRows(content.bytes())))
                        .isNull();
            });
            assertThat(lacking).isZero();
            assertThat(rows.keySet()).isEqualTo(expected.keySet());
            for (Map.Entry<Long, UsageTable> minute : expected.entrySet()) {
                assertThat(rows.get(minute.getKey()))
                        .isEqualTo(allRows(minute.getValue().encode()));
            }
        }
    }

    @AfterEach
    void stop() {
        disk.stop();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void copiesEqualTheWholeMinuteDespiteMissedAndRepeatedPullsRestartsAndDamage(int seed) throws IOException {
        Random random = new Random(seed);
        Node origin = new Node("origin");
        List<Node> copies = new ArrayList<>(List.of(new Node("near"), new Node("far")));
        int withChanges = 0;
        for (int round = 0; round < 60; round++) {
            now = now.plusSeconds(random.nextInt(7));
            for (int i = random.nextInt(20); i > 0; i--) {
                origin.count(random.nextInt(customers + 1));
            }
            origin.saveNewCustomers(1 + random.nextInt(40));
            int index = random.nextInt(2);
            Node copy = copies.get(index);
            List<Path> changes = copy.files(".change1");
            withChanges += changes.isEmpty() ? 0 : 1;
            switch (random.nextInt(8)) {
                case 0 -> copies.set(index, new Node(copy.calls.self()));
                case 1 -> (random.nextBoolean() ? origin : copy).store.compact();
                case 2 -> copy.pull(copies.get(1 - index));
                case 3 -> {
                    if (!changes.isEmpty()) {
                        Damage.FLIPPED_BIT.inflict(changes.get(random.nextInt(changes.size())), 9);
                        copy.store.read(0, Long.MAX_VALUE, Step.MINUTE, false, _ -> {});
                    }
                }
                default -> {
                    copy.pull(origin);
                    copy.pull(copies.get(1 - index));
                    copy.assertComplete();
                }
            }
        }
        assertThat(withChanges).isGreaterThan(20);

        now = now.plusSeconds(120);
        for (Node node : List.of(origin, copies.get(0), copies.get(1))) {
            node.pull(origin);
            assertThat(node.store.compact()).isFalse();
            assertThat(node.files(".change1")).isEmpty();
            assertThat(node.files(".usage1")).hasSameSizeAs(expected.keySet());
            new Node(node.calls.self()).assertComplete();
        }
    }

    /** Whole minutes would be ten times their final size. */
    @ParameterizedTest
    @ValueSource(strings = {"near", "far"})
    void aSteadyStreamOfNewKeysIsSentAboutOnce(String name) throws IOException {
        Node origin = new Node("origin");
        Node copy = new Node(name);
        for (int round = 0; round < 40; round++) {
            now = START.plusSeconds(3L * round);
            origin.saveNewCustomers(300);
            copy.pull(origin);
            origin.store.compact();
        }
        copy.assertComplete();
        long whole = expected.values().stream()
                .mapToLong(minute -> minute.encode().length)
                .sum();
        assertThat(copy.calls.replyBytes()).isLessThan(name.equals("far") ? whole / 3 : whole * 5 / 4);
    }

    @Test
    void theRequestsAfterTheLastSaveOfAMinuteAreAChangeToo() {
        UsageCollector collector = new UsageCollector(() -> now, Optional.empty(), "");
        UsageQueue loop = collector.forLoop(() -> {});
        for (int i = 0; i <= 100; i++) {
            loop.accept(request("r", "c" + i, 200, 1));
            if (i == 99) {
                collector.unsaved().forEach(collector::saved);
            }
        }
        collector.drain();
        now = now.plusSeconds(60);

        assertThat(collector.unsaved()).extracting(Content::after).containsExactly(100L, 0L);
    }

    @Test
    void theNumberOfFilesIsBoundedHoweverOftenAMinuteIsSaved() throws IOException {
        Node origin = new Node("origin");
        origin.saveNewCustomers(100);
        for (int i = 0; i < UsageCollector.MAX_CHANGES + 3; i++) {
            origin.saveNewCustomers(1);
        }
        assertThat(origin.files(".change1")).hasSize(2);
        origin.assertComplete();
    }

    private Node withTwoChanges(String name) throws IOException {
        Node node = new Node(name);
        List.of(100, 10, 20).forEach(node::saveNewCustomers);
        assertThat(node.files(".change1")).hasSize(2);
        return node;
    }

    @Test
    void aNodeWritesItsWholeMinuteAgainAfterDamage() throws IOException {
        Node origin = withTwoChanges("origin");
        Damage.FLIPPED_BIT.inflict(origin.files(".change1").getFirst(), 9);
        assertThat(origin.store.read(0, Long.MAX_VALUE, Step.MINUTE, true, _ -> {}))
                .isEqualTo(30);

        origin.saveNewCustomers(1);

        origin.assertComplete();
    }

    @Test
    void theSumAndTheLossAddUpWhateverHappensToAFileOfAChain() throws IOException {
        Node origin = withTwoChanges("origin");
        origin.store.compact();
        for (Path file : origin.files("1")) {
            DamageTrials.run(folder, file, true, check -> ClusterUsage.verify(origin.files, check), () -> {
                List<Long> read = new ArrayList<>();
                long lost = new UsageStore(origin.files, 1L << 30, () -> now)
                        .read(
                                0,
                                Long.MAX_VALUE,
                                Step.MINUTE,
                                false,
                                content -> UsageTable.read(content.bytes(), false)
                                        .forEach((_, counts) -> read.add(counts.requests)));
                assertThat(read.stream().mapToLong(requests -> requests).sum() + lost)
                        .isEqualTo(130);
                return lost == 0;
            });
        }
    }

    @Test
    void changesThatTheDiskDoesNotTakeAreCopiedAndWrittenLaterInTheirOrder() throws IOException {
        Node origin = withTwoChanges("origin");
        Path obstacle = Files.createDirectory(Path.of(
                origin.files(".usage1").getFirst().toString().replace("-100.usage1", "-135-after-130.change1.new")));
        origin.saveNewCustomers(5);
        origin.saveNewCustomers(7);
        assertThat(origin.files(".change1")).hasSize(2);
        Node copy = new Node("near");
        copy.pull(origin);
        copy.assertComplete();

        Files.delete(obstacle);
        origin.store.flush();

        new Node("origin").assertComplete();
    }

    @Test
    void aCrashWhileChangesAreMergedCountsNothingTwice() throws IOException {
        Node origin = withTwoChanges("origin");
        Content whole = origin.store.get(origin.segments().getFirst()).orElseThrow();
        Files.write(UsageFiles.file(origin.files, whole.segment()), whole.bytes());

        new Node("origin").assertComplete();

        assertThat(origin.files("1")).hasSize(1);
    }

    @Test
    void anOrderlyStopLeavesOnlyFilesThatThePreviousReleaseReads() throws IOException {
        Node origin = withTwoChanges("origin");

        origin.store.close();

        assertThat(origin.files(".change1")).isEmpty();
        assertThat(allRows(Files.readAllBytes(origin.files("-130.usage1").getFirst())))
                .isEqualTo(allRows(expected.values().iterator().next().encode()));
    }
}
