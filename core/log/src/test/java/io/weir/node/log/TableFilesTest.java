package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.Quarantine;
import io.weir.node.testkit.Damage;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TableFilesTest {
    private static final History HISTORY = new History("cluster", 0);
    private static final String NAME = "rows";

    private final List<TableFiles> opened = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        opened.forEach(TableFiles::close);
    }

    @Test
    void layersOverAFileBehaveLikeASortedMap() throws IOException {
        Random random = new Random(Seeds.ofCommit());
        TableDisk.Base base = open("a").create(NAME);
        LayeredTable table = new LayeredTable(base, base);
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int index = 1; index <= 3_000; index++) {
            byte[] key = key(random);
            byte[] value = random.nextBoolean() ? Row.NONE : Row.counts(index);
            table.put(key, value);
            model.compute(key, (_, _) -> value.length == 0 ? null : value);
            if (index % 100 == 0) {
                table.close(index);
            }
            if (index % 250 == 0) {
                table.merge(table.layers().getFirst(), HISTORY);
                table.dropUntil(base.position(), HISTORY);
            }
            byte[] from = key(random);
            int limit = 1 + random.nextInt(20);
            assertThat(table.get(from)).isEqualTo(model.getOrDefault(from, Row.NONE));
            assertThat(Row.pack(table.scan(from, limit)))
                    .isEqualTo(Row.pack(model.tailMap(from, true).entrySet().stream()
                            .limit(limit)
                            .map(row -> new Row(row.getKey(), row.getValue()))
                            .toList()));
        }
    }

    @Test
    void aLayerKeepsTheLastOfManyValuesAndItsPagesRepeatThem() {
        Random random = new Random(Seeds.ofCommit());
        Layer layer = new Layer();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int count = 0; count < 5_000; count++) {
            byte[] value = new byte[random.nextInt(count % 500 == 0 ? 100_000 : 600)];
            random.nextBytes(value);
            byte[] key = key(random);
            layer.put(key, value);
            model.put(key, value);
        }
        Layer copy = new Layer();
        layer.pages().forEach(page -> Row.unpack(page).forEach(row -> copy.put(row.key(), row.value())));

        byte[] expected = Row.pack(model.entrySet().stream()
                .map(row -> new Row(row.getKey(), row.getValue()))
                .toList());
        assertThat(Row.pack(layer.sorted())).isEqualTo(expected);
        assertThat(Row.pack(copy.sorted())).isEqualTo(expected);
        assertThat(copy.bytes()).isEqualTo(layer.bytes());
        assertThat(layer.pages().stream().mapToLong(page -> page.length).sum()).isLessThan(3 * layer.bytes());
    }

    @ParameterizedTest
    @EnumSource
    void damageToAnOpenTableNeverBringsAnEarlierRowBack(Damage damage) throws IOException {
        TableFiles files = open("a");
        TableDisk.Base base = files.create(NAME);
        List<Row> earlier = IntStream.range(0, 5_000)
                .mapToObj(i -> new Row(ByteBuffer.allocate(4).putInt(i).array(), new byte[] {1}))
                .toList();
        base.merge(earlier, new Position(HISTORY, 1));
        base.merge(
                earlier.stream().map(row -> new Row(row.key(), new byte[] {2})).toList(), new Position(HISTORY, 2));
        Path newest;
        try (Stream<Path> all = Files.walk(folder)) {
            newest = all.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        byte[] intact = Files.readAllBytes(newest);

        for (int at = 0; at < intact.length; at += 2_000) {
            damage.inflict(newest, at);
            for (int i = 0; i < earlier.size(); i += 25) {
                try {
                    assertThat(base.get(earlier.get(i).key())).containsExactly(2);
                } catch (UncheckedIOException e) {
                    assertThat(e).hasCauseInstanceOf(DamagedException.class);
                }
            }
            Files.write(newest, intact);
        }
    }

    private static byte[] key(Random random) {
        return Arrays.copyOf(new byte[] {(byte) random.nextInt(), (byte) random.nextInt(2)}, 1 + random.nextInt(2));
    }

    private static List<Row> rows(int from, int to, int fill) {
        byte[] value = new byte[1_000];
        Arrays.fill(value, (byte) fill);
        return IntStream.range(from, to)
                .mapToObj(
                        number -> new Row(ByteBuffer.allocate(4).putInt(number).array(), value))
                .toList();
    }

    private static Position at(long index) {
        return new Position(HISTORY, index);
    }

    private static byte[] all(Table table) {
        return Row.pack(table.scan(Row.NONE, 10_000));
    }

    /** Returns the number of bytes. */
    private static long fetch(TableFiles source, TableFiles target, Executable afterEachBlock) {
        TableDisk.Base base = source.bases().getFirst();
        return assertDoesNotThrow(() -> {
            for (long offset = 0; ; ) {
                TableDisk.Block block = source.lend(
                        base,
                        new Frame.Fetch(
                                "b", true, NAME, offset, target.newest(NAME).orElse(null)));
                target.receive(block);
                afterEachBlock.execute();
                offset = block.end();
                if (offset == block.size()) {
                    return offset;
                }
            }
        });
    }

    @Test
    void aBaseOfSeveralBlocksReachesAnotherNodeAndSurvivesItsRestart() throws IOException {
        TableFiles source = open("a");
        source.create(NAME).merge(rows(0, 3_000, 1), at(7));
        TableFiles target = open("b");
        assertThat(fetch(source, target, () -> {})).isGreaterThan(3_000_000);
        target.close();

        TableDisk.Base copy = open("b").bases().getFirst();
        assertThat(copy.position()).isEqualTo(at(7));
        assertThat(all(copy)).isEqualTo(Row.pack(rows(0, 3_000, 1)));
    }

    @Test
    void aNodeGetsAFixedCopyWhileTheBaseChangesAndThenOnlyTheChanges() throws IOException {
        TableFiles source = open("a");
        TableDisk.Base base = source.create(NAME);
        base.merge(rows(0, 3_000, 1), at(7));
        TableFiles target = open("b");
        fetch(
                source,
                target,
                () -> base.merge(
                        List.of(
                                rows(5, 6, (int) base.position().index()).get(0),
                                new Row(rows(6, 7, 0).get(0).key(), Row.NONE)),
                        at(base.position().index() + 1)));
        assertThat(all(target.bases().get(0))).isEqualTo(Row.pack(rows(0, 3_000, 1)));

        assertThat(fetch(source, target, () -> {})).isLessThan(10_000);
        assertThat(target.bases()).extracting(TableDisk.Base::position).containsExactly(at(7), base.position());
        assertThat(all(target.bases().get(1))).isEqualTo(all(base));
        source.endLoans();
        assertThat(Folders.list(folder.resolve("a"))).hasSize(1);
    }

    @Test
    void damageIsReportedAndNeitherReadNorLentNorAccepted() throws IOException {
        TableFiles source = open("a");
        TableDisk.Base base = source.create(NAME);
        base.merge(rows(0, 500, 1), at(7));
        TableDisk.Block block = source.lend(base, new Frame.Fetch("b", true, NAME, 0, null));
        block.bytes()[250_000] ^= 1;
        TableFiles target = open("b");
        assertThatThrownBy(() -> target.receive(block)).isInstanceOf(DamagedException.class);
        assertThat(folder.resolve("b")).isEmptyDirectory();

        AtomicInteger reports = new AtomicInteger();
        source.onDamage(reports::incrementAndGet);
        Path file = Folders.list(folder.resolve("a/rows.1")).stream()
                .filter(one -> one.toString().endsWith(".sst"))
                .findFirst()
                .orElseThrow();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {0}), 250_500);
        }
        assertThatThrownBy(() -> source.lend(base, new Frame.Fetch("c", true, NAME, 0, null)))
                .hasMessageContainingAll("rows.1", "checksum");
        assertThatThrownBy(() -> rows(0, 500, 1)
                        .forEach(row -> assertThat(base.get(row.key())).isEqualTo(row.value())))
                .isInstanceOf(UncheckedIOException.class);
        assertThat(reports).hasValue(1);

        source.setDamagedAside();
        assertThat(source.bases()).isEmpty();
        assertThat(Folders.list(folder.resolve("damaged")).getFirst().resolve("a/rows.1"))
                .isNotEmptyDirectory();
    }

    @Test
    void aBaseThatIsNotRetainedLosesItsFilesAndCanStillBeRead() throws IOException {
        TableFiles files = open("a");
        TableDisk.Base base = files.create(NAME);
        base.merge(List.of(new Row(new byte[] {1}, new byte[] {2})), at(1));
        files.retain(List.of());
        CompletableFuture.runAsync(() -> {}, files.worker()).join();
        assertThat(folder.resolve("a")).isEmptyDirectory();
        assertThat(base.get(new byte[] {1})).containsExactly(2);

        files.close();
        assertThatThrownBy(() -> base.get(new byte[] {1})).hasMessageContaining("is closed");
    }

    private TableFiles open(String name) throws IOException {
        TableFiles files = new TableFiles(folder.resolve(name), 1 << 20, new Quarantine(folder));
        opened.add(files);
        files.open();
        return files;
    }
}
