package io.weir.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.testkit.Damage;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The log of a single node and its tables on a real disk, with each kind of damage at many positions of each file. */
@Tag("slow")
class DamagedFilesTest {
    private static final History HISTORY = new History("cluster", 0);
    private static final int ROWS = 400;

    @TempDir
    Path folder;

    private final Map<Path, byte[]> files = new TreeMap<>();
    private Map<String, String> exact;

    @BeforeEach
    void write() throws IOException {
        FileDisk disk = new FileDisk(folder);
        Map<String, Position> bases = new HashMap<>();
        for (String table : List.of("consumers", "~counts")) {
            TableDisk.Base base = disk.tables().create(table);
            for (int merge = 1; merge <= 3; merge++) {
                base.merge(
                        rows(merge == 1 ? ROWS : 20 / merge, merge), new Position(new History("cluster", -1), merge));
            }
            bases.put(table, base.position());
        }
        LogState.Piece piece = new LogState.Piece(
                1,
                List.of(),
                List.of(),
                List.of(Change.put("s", "first", "1")),
                new Tables.Saved(bases, List.of(new Tables.Slice("consumers", 0, Row.pack(rows(3, 4))))));
        LogFile file = LogFile.found(disk, HISTORY, new VoterId("id", "a"), List.of(piece));
        for (int index = 2; index < 60; index++) {
            byte[] commands = Cbor.encode(List.of(Command.of(List.of(Change.put("revoked", "key-" + index, "x")))));
            file.persistLogEntries(List.of(new RaftWire.Entry(
                            index,
                            1,
                            LogState.Part.of(new Frame.Propose(1, index, commands))
                                    .getFirst(),
                            null)
                    .model()));
            file.flush();
        }
        disk.tables().close();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path one : all.filter(Files::isRegularFile).toList()) {
                files.put(one, Files.readAllBytes(one));
            }
        }
        exact = start();
        assertThat(exact).hasSize(2 * ROWS + 59);
    }

    private static List<Row> rows(int count, int version) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        new Row("key-%04d".formatted(i).getBytes(UTF_8), (version + "x".repeat(60)).getBytes(UTF_8)))
                .toList();
    }

    private void reset() throws IOException {
        Folders.delete(folder);
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.write(file.getKey(), file.getValue());
        }
    }

    /** The state with which the node runs. */
    private Map<String, String> start() throws IOException {
        FileDisk disk = new FileDisk(folder);
        try {
            new LogStore("a", "", disk, new Random(0), _ -> null);
            Map<String, String> all = new HashMap<>();
            try (FixedState state = LogFile.open(disk).orElseThrow().replayAll().fix()) {
                state.entries().forEach(entry -> all.put(entry.id() + " of " + entry.set(), entry.text()));
                state.tableNames()
                        .forEach(table -> state.table(table)
                                .scan(Row.NONE, 1_000)
                                .forEach(row -> all.put(
                                        new String(row.key(), UTF_8) + " of " + table,
                                        new String(row.value(), UTF_8))));
            }
            return all;
        } finally {
            disk.tables().close();
        }
    }

    private List<Path> present() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.sorted().toList();
        }
    }

    @Test
    void theNodeHasItsExactStateOrRefusesAndNamesTheRemedy() throws IOException {
        Random random = new Random(Seeds.ofCommit());
        int refusals = 0;
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            int size = file.getValue().length;
            for (Damage damage : size == 0 ? List.<Damage>of() : List.of(Damage.values())) {
                int count = damage == Damage.DELETED
                        ? 1
                        : damage == Damage.FLIPPED_BIT || damage == Damage.CUT ? Scale.of(10, 300) : 1 + size / 4096;
                for (int i = 0; i < count; i++) {
                    int at = i == 0 ? size - 1 : i == 1 ? 0 : random.nextInt(size);
                    reset();
                    damage.inflict(file.getKey(), at);
                    refusals += refuses(damage + " at " + at + " of " + file.getKey()) ? 1 : 0;
                }
            }
        }
        assertThat(refusals).isGreaterThan(200);
    }

    /** The library never returns from some of them. */
    @Test
    void aRecordOfAManifestWithAnyOtherTypeIsRefused() throws IOException {
        Path manifest = files.keySet().stream()
                .filter(file -> file.getFileName().toString().startsWith("MANIFEST-"))
                .sorted()
                .findFirst()
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(manifest);
        int secondType = 7 + Byte.toUnsignedInt(bytes[4]) + 6;
        assertThat(bytes[secondType]).isEqualTo((byte) 1);
        for (int type = 2; type < 256; type++) {
            bytes[secondType] = (byte) type;
            Files.write(manifest, bytes);
            assertThat(refuses("type " + type)).as("type " + type).isTrue();
        }
    }

    private boolean refuses(String damage) throws IOException {
        List<Path> before = present();
        try {
            assertThat(start()).as(damage).isEqualTo(exact);
            return false;
        } catch (DamagedException e) {
            assertThat(e.getMessage()).as(damage).contains(folder.toString(), "weir recover");
            assertThat(LogFiles.verify(folder)).as(damage).isNotEmpty();
            assertThat(present()).as(damage).isEqualTo(before);
            return true;
        }
    }

    @Test
    void aLogThatIsDeletedWhileTheNodeRunsIsNotReportedAsIntact() throws IOException {
        FileDisk disk = new FileDisk(folder);
        try {
            LogStore store = new LogStore("a", "", disk, new Random(0), _ -> null);
            Files.delete(folder.resolve("log/entries"));
            store.failed("a write has failed");
            assertThatThrownBy(store::verify).hasMessageContaining("cannot be used: a write has failed");

            assertThat(store.reopen()).isTrue();
            assertThat(store.verify().orElseThrow()).contains("entries is missing or empty");
        } finally {
            disk.tables().close();
        }
    }

    @Test
    void aNodeWithoutItsLogFoundsNoCluster() throws IOException {
        assertThat(LogFiles.verify(folder)).isEmpty();
        Folders.delete(folder.resolve("log"));
        assertThatThrownBy(this::start).hasMessageContaining("entries is missing or empty");
        reset();
        Files.delete(folder.resolve("log-synced"));
        Files.delete(folder.resolve("log/entries"));
        assertThatThrownBy(this::start).hasMessageContaining("entries is missing or empty");
    }

    private Map<String, String> recovered(Damage damage, Path file, int at, String loss) throws IOException {
        reset();
        damage.inflict(file, at);
        LogRecovery.Result result = LogRecovery.run(folder, folder, "a", 1, _ -> List.of());
        assertThat(String.join("; ", result.losses())).contains(loss);
        assertThat(result.kept().resolve("log/tables")).isNotEmptyDirectory();
        return start();
    }

    @Test
    void recoveryKeepsWhatCanBeReadAndNamesTheRest() throws IOException {
        Path entries = folder.resolve("log/entries");
        int size = (int) Files.size(entries);
        assertThat(recovered(Damage.DELETED, folder.resolve("log-synced"), 0, "not known"))
                .isEqualTo(exact);

        Map<String, String> withGap = recovered(Damage.FLIPPED_BIT, entries, size / 2, "may be lost");
        assertThat(exact).containsAllEntriesOf(withGap).hasSize(withGap.size() + 1);

        assertThat(recovered(Damage.CUT, entries, 0, "the snapshot of the log is lost"))
                .hasSize(2 * ROWS);

        Path largest = files.keySet().stream()
                .filter(file -> file.toString().matches(".*consumers.*sst")
                        && Objects.requireNonNull(files.get(file)).length > 20_000)
                .findFirst()
                .orElseThrow();
        Map<String, String> withoutBlock =
                recovered(Damage.FLIPPED_BIT, largest, 14_000, "the table consumers is damaged in 1 place");
        assertThat(exact).containsAllEntriesOf(withoutBlock);
        assertThat(exact.size() - withoutBlock.size()).isBetween(1, 70);
    }

    @Test
    void theCodeOfAnErrorDecidesAndNotItsLanguage(@TempDir Path intact) {
        Function<Status.Code, IOException> judged = code -> RocksFile.ofOpen(
                intact, new RocksDBException("Keine Berechtigung", new Status(code, Status.SubCode.None, "")));
        assertThat(judged.apply(Status.Code.IOError)).isNotInstanceOf(DamagedException.class);
        assertThat(judged.apply(Status.Code.Corruption)).isInstanceOf(DamagedException.class);
    }
}
