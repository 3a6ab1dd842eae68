package io.weir.node.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedFilesTest {
    private final WatchedFiles files = new WatchedFiles();

    @TempDir
    private Path folder;

    private Path users;
    private Path token;

    @BeforeEach
    void readBoth() throws IOException {
        users = Files.writeString(folder.resolve("users"), "ann bob");
        token = Files.writeString(folder.resolve("token"), "first");
        assertThat(read()).containsExactly("ann bob", "first");
        assertThat(files.poll()).isEmpty();
    }

    private List<String> read() {
        return files.recording(this::contents);
    }

    private List<String> contents() {
        return Stream.of(users, token)
                .map(file -> {
                    try {
                        return new String(WatchedFiles.read(file, () -> Files.readAllBytes(file)), UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .toList();
    }

    @Test
    void anUnfinishedFileKeepsItsContentsAndHoldsBackNoOther() throws IOException {
        Files.writeString(token, "se");
        Files.move(Files.writeString(folder.resolve("next"), "ann"), users, StandardCopyOption.ATOMIC_MOVE);

        assertThat(files.poll()).isEmpty();
        assertThat(files.poll()).containsExactly(users);
        assertThat(read()).containsExactly("ann", "first");

        Files.writeString(token, "cond", StandardOpenOption.APPEND);
        for (int i = 0; i < FilePoller.QUIET_POLLS; i++) {
            assertThat(files.poll()).isEmpty();
        }
        assertThat(files.poll()).containsExactly(token);
        assertThat(read()).containsExactly("ann", "second");
    }

    @Test
    void aFileThatIsWrittenAnewAllTheTimeIsReadInAPause() throws IOException {
        List<Integer> reported = new ArrayList<>();
        for (int poll = 0; poll < 40; poll++) {
            if (poll % 3 == 0) {
                Files.writeString(token, "token " + "x".repeat(poll));
            }
            if (!files.poll().isEmpty()) {
                reported.add(poll);
            }
        }
        assertThat(reported).first().isEqualTo(FilePoller.MAX_WAITING_POLLS + 1);
    }

    @Test
    void aFileThatGrowsAllTheTimeIsReadAndHoldsBackNoOther() throws IOException {
        Files.move(Files.writeString(folder.resolve("next"), "other"), token, StandardCopyOption.ATOMIC_MOVE);
        for (int poll = 0; poll <= FilePoller.QUIET_POLLS; poll++) {
            Files.writeString(users, " more", StandardOpenOption.APPEND);
            assertThat(files.poll()).hasSize(poll == FilePoller.QUIET_POLLS ? 2 : 0);
        }
    }

    @Test
    void aBrokenFileHoldsBackNoOther() throws IOException {
        Files.writeString(users, "ann");
        Files.delete(token);
        WatchedFiles.Partial<List<String>> read = files.recordingEach(this::contents, false);
        assertThat(read.result()).hasValue(List.of("ann", "first"));
        assertThat(read.rejected()).containsExactly(token);
        assertThat(files.recordingEach(this::contents, false).result())
                .as("nothing else has changed")
                .isEmpty();
        assertThat(files.recordingEach(this::contents, true).result()).hasValue(List.of("ann", "first"));
        Files.writeString(token, "second");
        assertThat(files.recordingEach(this::contents, false).result()).hasValue(List.of("ann", "second"));
    }
}
