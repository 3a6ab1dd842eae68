package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.Quarantine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.Txn;

class LmdbConverterTest {
    private static final Position POSITION = new Position(new History("cluster", 0), 7);

    private final List<TableFiles> opened = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        opened.forEach(TableFiles::close);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9_000})
    void aTableIsConvertedWhenItIsOpened(int count) throws IOException {
        write("tables/rows.1", rows(count));
        TableFiles files = open();
        assertHas(files, rows(count));
        assertThat(Folders.list(folder.resolve("tables"))).singleElement().matches(Files::isDirectory);

        Row added = new Row(new byte[] {'z'}, new byte[] {2});
        files.bases().getFirst().merge(List.of(added), new Position(POSITION.history(), 8));
        files.close();
        assertThat(all(open().bases().getFirst()))
                .isEqualTo(Row.pack(
                        Stream.concat(rows(count).stream(), Stream.of(added)).toList()));
    }

    @Test
    void aTableOfSeveralBlocksIsConvertedWhenItIsReceived() throws IOException {
        byte[] sent = Files.readAllBytes(write("peer/rows.1", rows(3_000)));
        TableFiles files = open();
        for (int offset = 0; offset < sent.length; offset += 1 << 20) {
            byte[] bytes = Arrays.copyOfRange(sent, offset, Math.min(sent.length, offset + (1 << 20)));
            files.receive(new TableDisk.Block("rows", POSITION, offset, sent.length, bytes));
        }
        assertHas(files, rows(3_000));
        assertThat(Folders.list(folder.resolve("tables"))).singleElement().matches(Files::isDirectory);
        files.close();
        assertHas(open(), rows(3_000));
    }

    @Test
    void aReceivedTableAtAnotherPositionIsRejected() throws IOException {
        byte[] sent = Files.readAllBytes(write("peer/rows.1", rows(10)));
        TableDisk.Block block = new TableDisk.Block("rows", new Position(POSITION.history(), 8), 0, sent.length, sent);
        assertThatThrownBy(() -> open().receive(block)).isInstanceOf(DamagedException.class);
        assertThat(folder.resolve("tables")).isEmptyDirectory();
    }

    @Test
    void aCrashBeforeTheOldFileIsDeletedLosesNothing() throws IOException {
        write("tables/rows.1", rows(10));
        open().close();
        write("tables/rows.1", rows(10));

        assertThat(open().bases())
                .isNotEmpty()
                .allSatisfy(base -> assertThat(all(base)).isEqualTo(Row.pack(rows(10))));
        assertThat(Folders.list(folder.resolve("tables"))).allMatch(Files::isDirectory);
    }

    @Test
    void aTableIsReadWithoutAChangeForVerificationAndRecovery() throws IOException {
        Path file = write("tables/rows.1", rows(3_000));
        byte[] before = Files.readAllBytes(file);
        List<Path> listed = Folders.list(folder.resolve("tables"));
        TableFiles files = files();
        files.openUnchanged();

        assertHas(files, rows(3_000));
        Row row = rows(3_000).get(5);
        assertThat(files.bases().get(0).get(row.key())).isEqualTo(row.value());
        assertThat(files.bases().get(0).get(row.nextKey())).isEmpty();
        assertThat(file).hasBinaryContent(before);
        assertThat(Folders.list(folder.resolve("tables"))).isEqualTo(listed);
    }

    @Test
    void aFileWithoutItsEndIsDamaged() throws IOException {
        Path file = write("tables/rows.1", rows(3_000));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - 160 * 1024);
        }
        assertThat(open().damage())
                .hasValueSatisfying(text -> assertThat(text).contains("rows.1", "its end is missing"));
        assertThat(file).exists();
    }

    @Test
    void aFileWithKeysOutOfOrderIsDamaged() throws IOException {
        Path file = write("tables/rows.1", rows(10));
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, content.replace("key-0005", "key-0001"), StandardCharsets.ISO_8859_1);

        assertThat(open().damage()).hasValueSatisfying(text -> assertThat(text).contains("rows.1", "out of order"));
        assertThat(Folders.list(folder.resolve("tables"))).contains(file).noneMatch(Files::isDirectory);
    }

    @Test
    void filesOfACrashBeforeTheFirstMergeAreDeleted() throws IOException {
        Files.createFile(Files.createDirectory(folder.resolve("tables")).resolve("rows.1"));
        environment(folder.resolve("tables/rows.2")).close();

        TableFiles files = open();
        assertThat(files.damage()).isEmpty();
        assertThat(files.bases()).isEmpty();
        assertThat(folder.resolve("tables")).isEmptyDirectory();
    }

    private static void assertHas(TableFiles files, List<Row> rows) {
        assertThat(files.bases()).extracting(TableDisk.Base::position).containsExactly(POSITION);
        assertThat(all(files.bases().getFirst())).isEqualTo(Row.pack(rows));
    }

    private static byte[] all(Table table) {
        return Row.pack(table.scan(Row.NONE, 10_000));
    }

    private static List<Row> rows(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new Row(
                        "key-%04d".formatted(number).getBytes(StandardCharsets.US_ASCII),
                        ByteBuffer.allocate(1_000).putInt(number).array()))
                .toList();
    }

    /** As release 0.4.0 does. {@code StoredDataTest} opens files that the release itself has written. */
    private Path write(String name, List<Row> rows) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        try (Env<ByteBuffer> env = environment(file)) {
            Dbi<ByteBuffer> table = create(env, "rows");
            Dbi<ByteBuffer> about = create(env, "about");
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                rows.forEach(row -> table.put(txn, direct(row.key()), direct(row.value())));
                about.put(txn, direct(new byte[] {1}), direct(Cbor.encode(POSITION)));
                txn.commit();
            }
        }
        return file;
    }

    private static Env<ByteBuffer> environment(Path file) {
        return Env.builder()
                .mapSize(1 << 30)
                .maxDbs(2)
                .flags(EnvFlags.MDB_NOSUBDIR)
                .open(file);
    }

    private static Dbi<ByteBuffer> create(Env<ByteBuffer> env, String name) {
        return env.dbiBuilder()
                .name(name)
                .defaultComparator()
                .flags(DbiFlags.MDB_CREATE)
                .open();
    }

    private static ByteBuffer direct(byte[] bytes) {
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }

    private TableFiles files() {
        TableFiles files = new TableFiles(folder.resolve("tables"), 1 << 20, new Quarantine(folder));
        opened.add(files);
        return files;
    }

    private TableFiles open() throws IOException {
        TableFiles files = files();
        files.open();
        return files;
    }
}
