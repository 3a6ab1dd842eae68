package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.support.SmallDisk;
import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.Logged;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class DataDirectoryTest {
    @TempDir
    Path folder;

    private Path data() {
        return folder.resolve("data");
    }

    private JvmChild node(String log) {
        return JvmChild.start(
                "node",
                folder.resolve(log),
                List.of("node", "--set", "weir.node.data-dir=" + data(), "--set", "weir.admin.port=0"));
    }

    private static void awaitReady(JvmChild node) {
        Await.until(node::output, () -> node.output().contains("admin API on") || !node.isAlive());
        assertThat(node.isAlive()).as(node.output()).isTrue();
    }

    @Test
    void warnsOfAnEmptyDirectoryBesideThatOfAFormerHostName() throws IOException {
        Files.createFile(Files.createDirectories(folder.resolve("proxy")).resolve("log-synced"));
        assertThat(DataDirectory.warnIfRenamed(data())).isEmpty();

        Files.createFile(Files.createDirectories(folder.resolve("former")).resolve("log-synced"));
        assertThat(DataDirectory.warnIfRenamed(data()).orElseThrow()).contains("--set weir.node.name=former");
        assertThat(DataDirectory.warnIfRenamed(folder.resolve("former"))).isEmpty();
    }

    @Test
    void opensOnAFullDiskAndIsNamedIfTheStartFailsLater() throws IOException {
        SmallDisk disk = new SmallDisk();
        disk.setRoom(0);
        DataDirectory.open(data(), FileChannel::tryLock, disk).close();
        IOException failure = new IOException("No space left on device");
        assertThat(DataDirectory.blameFullDisk(data(), 0, failure).orElseThrow())
                .hasMessageContainingAll("weir.node.data-dir", data() + " is full", "No space left");
        assertThat(DataDirectory.blameFullDisk(data(), 1L << 30, failure)).isEmpty();
    }

    @Test
    void belongsToOneProcessUntilItEndsHoweverThatIs() throws Exception {
        try (JvmChild first = node("first.log")) {
            awaitReady(first);
            try (Stream<Path> files = Files.walk(data())) {
                for (Path file : files.toList()) {
                    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .as(file.toString())
                            .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------");
                }
            }
            try (JvmChild second = node("second.log")) {
                assertThat(second.awaitEnd()).isEqualTo(1);
                assertThat(second.output())
                        .contains("weir.node.data-dir: " + data() + " is in use by process " + first.pid());
            }
            try (JvmChild audit = JvmChild.start(
                    "tool", folder.resolve("audit.log"), List.of("audit", data() + "/audit/audit.jsonl"))) {
                assertThat(audit.awaitEnd()).as(audit.output()).isZero();
            }
            first.kill();
        }
        DataDirectory.open(data()).close();
    }

    @Test
    void aProcessIdWithoutALockCountsForNothing() throws IOException {
        Files.createDirectories(data());
        Files.writeString(
                data().resolve("lock"),
                ProcessHandle.current().parent().orElseThrow().pid() + "\n");
        DataDirectory.open(data()).close();
        assertThat(data().resolve("lock")).hasContent(ProcessHandle.current().pid() + "\n");
    }

    @Test
    void anIdThatIsNoProcessOfThisMachineIsNotNamed() throws IOException {
        Files.createDirectories(data());
        Files.writeString(data().resolve("lock"), Long.MAX_VALUE / 10 + "\n");
        assertThatThrownBy(() -> DataDirectory.open(data(), _ -> null, FileChannel::write))
                .hasMessage("weir.node.data-dir: " + data()
                        + " is in use by another process, perhaps of another container or machine");
    }

    @Test
    void aFileSystemThatCannotLockIsWarnedOf() throws IOException {
        try (Logged log = Logged.of(DataDirectory.class.getName())) {
            DataDirectory.open(
                            data(),
                            _ -> {
                                throw new IOException("No locks available");
                            },
                            FileChannel::write)
                    .close();
            assertThat(log.lines()).anyMatch(line -> line.contains("cannot be locked (No locks available)"));
        }
    }

    @Test
    void aFileInItsPlaceIsNamed() throws IOException {
        Files.writeString(data(), "");
        assertThatThrownBy(() -> DataDirectory.open(data()))
                .hasMessage("weir.node.data-dir: " + data() + " is a file, not a folder");
        assertThatThrownBy(() -> DataDirectory.open(data().resolve("node-1")))
                .hasMessage("weir.node.data-dir: " + data() + " is a file, not a folder");
    }
}
