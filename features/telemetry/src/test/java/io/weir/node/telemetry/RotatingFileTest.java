package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weir.node.support.SmallDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RotatingFileTest {
    @TempDir
    private Path folder;

    private final SmallDisk disk = new SmallDisk();
    private Path path;

    @BeforeEach
    void inAFolderThatIsNotThereYet() {
        path = folder.resolve("logs/access.log");
    }

    @Test
    void aLineThatAFullDiskCutOffIsNotJoinedToTheNext() throws IOException {
        try (RotatingFile file = new RotatingFile(path, 100, 1, disk)) {
            disk.setRoom(3);
            assertThatIOException().isThrownBy(() -> write(file, "torn\n"));
            assertThatIOException().isThrownBy(() -> write(file, "lost\n"));
            disk.setRoom(100);
            write(file, "next\n");
        }
        assertThat(path).hasContent("tor\nnext\n");
    }

    @Test
    void aFileThatHasGrownIsPutAsideAndTheOldestGoes() throws IOException {
        try (RotatingFile file = new RotatingFile(path, 8, 2, disk)) {
            for (String line : new String[] {"1111\n", "2222\n", "3333\n", "4444\n", "5555\n", "6666\n", "7777\n"}) {
                write(file, line);
            }
        }
        assertThat(path).hasContent("7777\n");
        assertThat(folder.resolve("logs/access.log.1")).hasContent("5555\n6666\n");
        assertThat(folder.resolve("logs/access.log.2")).hasContent("3333\n4444\n");
        assertThat(folder.resolve("logs/access.log.3")).doesNotExist();
    }

    @Test
    void withNoneKeptTheFileBeginsAnew() throws IOException {
        try (RotatingFile file = new RotatingFile(path, 8, 0, disk)) {
            write(file, "1111\n");
            write(file, "2222\n");
            write(file, "3333\n");
        }
        assertThat(path).hasContent("3333\n");
        assertThat(folder.resolve("logs/access.log.1")).doesNotExist();
    }

    @Test
    void whatWasThereBeforeCountsAndATornLineIsEnded() throws IOException {
        Files.createDirectories(folder.resolve("logs"));
        Files.writeString(path, "whole\ntor");
        try (RotatingFile file = new RotatingFile(path, 15, 1, disk)) {
            write(file, "next\n");
            write(file, "after\n");
        }
        assertThat(folder.resolve("logs/access.log.1")).hasContent("whole\ntor\nnext\n");
        assertThat(path).hasContent("after\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFileThatWasDeletedOrReplacedIsOpenedAgain(boolean deleted) throws IOException {
        try (RotatingFile file = new RotatingFile(path, 8, 1, disk)) {
            write(file, "1111\n");
            if (deleted) {
                Files.delete(path);
            } else {
                Files.move(path, folder.resolve("moved"));
                Files.createFile(path);
            }
            write(file, "2222\n");
        }
        assertThat(path).hasContent("2222\n");
    }

    @Test
    void aTruncatedFileIsNotRotatedEarly() throws IOException {
        try (RotatingFile file = new RotatingFile(path, 8, 1, disk)) {
            write(file, "1111\n");
            Path copy = Files.copy(path, folder.resolve("logs/access.log.1"));
            Files.writeString(path, "");
            write(file, "2222\n");
            assertThat(copy).hasContent("1111\n");
        }
        assertThat(path).hasContent("2222\n");
    }

    @Test
    void aFileThatCannotBeRotatedKeepsItsLines() throws IOException {
        Path obstacle = Files.createDirectories(folder.resolve("logs/access.log.1/in-use"));
        try (RotatingFile file = new RotatingFile(path, 4, 1, disk)) {
            write(file, "1111\n");
            write(file, "2222\n");
            Files.delete(obstacle);
            write(file, "3333\n");
        }
        assertThat(folder.resolve("logs/access.log.1")).hasContent("1111\n2222\n3333\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-------", "rw-rw----"})
    void rotationKeepsLinksAndPermissions(String permissions) throws IOException {
        Path real = Files.createFile(folder.resolve("real"));
        Files.setPosixFilePermissions(real, PosixFilePermissions.fromString(permissions));
        Path link = Files.createSymbolicLink(folder.resolve("link"), real);
        try (RotatingFile file = new RotatingFile(link, 8, 1, disk)) {
            write(file, "1111\n2222\n");
            write(file, "3333\n");
        }
        assertThat(link).isSymbolicLink();
        assertThat(real).hasContent("3333\n");
        assertThat(folder.resolve("real.1")).hasContent("1111\n2222\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(real)))
                .isEqualTo(permissions);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPipeIsNotRotatedAndGetsAtomicWritesOfWholeLines() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Path link = Files.createSymbolicLink(folder.resolve("link"), pipe);
        List<Integer> writes = new ArrayList<>();
        String line = "x".repeat(1999) + "\n";
        try (FileChannel collector = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE);
                RotatingFile file = new RotatingFile(link, 8, 1, (channel, bytes) -> {
                    writes.add(bytes.remaining());
                    return channel.write(bytes);
                })) {
            write(file, line.repeat(3) + "y".repeat(4999) + "\n" + line);
            write(file, line);
            assertThat(collector.read(ByteBuffer.allocate(20_000))).isEqualTo(15_000);
        }
        assertThat(writes).containsExactly(4000, 2000, 5000, 2000, 2000);
        assertThat(folder).isDirectoryNotContaining("glob:**.1");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileBehindADescriptorIsNotRotated() throws IOException {
        Path redirected = Files.createFile(folder.resolve("out")).toRealPath();
        try (FileChannel inherited = FileChannel.open(redirected, StandardOpenOption.APPEND);
                RotatingFile file = new RotatingFile(
                        Files.createSymbolicLink(folder.resolve("link"), descriptorOf(redirected)), 4, 1, disk)) {
            write(file, "1111\n");
            write(file, "2222\n");
            assertThat(inherited.size()).isEqualTo(10);
        }
        assertThat(folder).isDirectoryNotContaining("glob:**.1");
    }

    private static Path descriptorOf(Path file) throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.filter(one -> leadsTo(one, file)).findFirst().orElseThrow();
        }
    }

    private static boolean leadsTo(Path link, Path file) {
        try {
            return Files.readSymbolicLink(link).equals(file);
        } catch (IOException _) {
            return false; // closed meanwhile
        }
    }

    private static void write(RotatingFile file, String line) throws IOException {
        file.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII)));
    }
}
