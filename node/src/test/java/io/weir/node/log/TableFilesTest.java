package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
            model.compute(key, (same, old) -> value.length == 0 ? null : value);
            if (index % 100 == 0) {
                table.close(index);
            }
            if (index % 250 == 0) {
                table.merge(table.layers().get(0), HISTORY);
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

    private static byte[] key(Random random) {
        return Arrays.copyOf(new byte[] {(byte) random.nextInt(), (byte) random.nextInt(2)}, 1 + random.nextInt(2));
    }

    @Test
    void aFileOfSeveralBlocksReachesAnotherNodeAndSurvivesItsRestart() throws IOException {
        Position position = new Position(HISTORY, 7);
        List<Row> rows = IntStream.range(0, 3_000)
                .mapToObj(
                        number -> new Row(ByteBuffer.allocate(4).putInt(number).array(), new byte[1_000]))
                .toList();
        TableDisk.Base source = open("a").create(NAME);
        source.merge(rows, position);
        TableFiles target = open("b");
        TableDisk.Block block = source.read(0);
        for (; block.end() < block.size(); block = source.read(block.end())) {
            target.receive(block);
            assertThat(target.bases()).isEmpty();
        }
        target.receive(block);
        target.close();

        TableDisk.Base copy = open("b").bases().get(0);
        assertThat(block.offset()).isPositive();
        assertThat(copy.position()).isEqualTo(position);
        assertThat(Row.pack(copy.scan(Row.NONE, 5_000))).isEqualTo(Row.pack(rows));
    }

    @Test
    void aBaseThatIsNotRetainedLosesItsFilesAndCanStillBeRead() throws IOException {
        TableFiles files = open("a");
        TableDisk.Base base = files.create(NAME);
        base.merge(List.of(new Row(new byte[] {1}, new byte[] {2})), new Position(HISTORY, 1));
        files.retain(List.of());
        CompletableFuture.runAsync(() -> {}, files.worker()).join();

        assertThat(folder.resolve("a")).isEmptyDirectory();
        assertThat(base.get(new byte[] {1})).containsExactly(2);
        files.close();
        assertThat(base.get(new byte[] {1})).isEmpty();
    }

    @Test
    void aLogWhoseTableIsMissingNamesTheRemedy() throws IOException {
        Tables.Saved saved = new Tables.Saved(Map.of(NAME, new Position(HISTORY, 1)), List.of());
        LogState.Piece piece = new LogState.Piece(1, List.of(), List.of(), List.of(), saved);
        LogFile.found(new FileDisk(folder), HISTORY, new VoterId("id", "name"), List.of(piece));
        Files.write(Files.createDirectory(folder.resolve("log/tables")).resolve("rows.1"), new byte[10_000]);
        FileDisk disk = new FileDisk(folder);
        disk.tables().open();

        assertThatThrownBy(() -> LogFile.open(disk))
                .hasMessageContainingAll("the table rows", "missing, damaged", "remove the data directory");
    }

    private TableFiles open(String name) throws IOException {
        TableFiles files = new TableFiles(folder.resolve(name), 1 << 20);
        opened.add(files);
        files.open();
        return files;
    }
}
