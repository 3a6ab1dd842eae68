package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NativeLibrariesTest {
    @TempDir
    Path folder;

    @Test
    void theTemporaryFolderIsTakenWhereItWillDo() throws IOException {
        assertThat(NativeLibraries.folder(folder, folder.resolve("data"))).isEqualTo(folder);
        assertThat(folder).as("it is left as it was").isEmptyDirectory();
    }

    @Test
    void aFolderBesideTheDataStandsInWithoutWhatAKilledProcessLeft() throws IOException {
        Path own = folder.resolve("data/tmp");
        Files.createDirectories(own);
        Files.writeString(own.resolve("lmdb.so"), "of before");
        assertThat(NativeLibraries.folder(folder.resolve("nowhere"), folder.resolve("data")))
                .isEqualTo(own);
        assertThat(own).isEmptyDirectory();
    }

    /** {@code /proc} takes no files, whoever asks. */
    @Test
    void whereThereIsNoneTheRemedyIsNamed() {
        Path nowhere = Path.of("/proc/self");
        assertThatThrownBy(() -> NativeLibraries.folder(nowhere, nowhere))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("/proc/self")
                .hasMessageContaining("-Djava.io.tmpdir=FOLDER");
    }

    @Test
    void nodesThatStartTogetherAllChooseTheTemporaryFolder(@TempDir Path temporary) throws Exception {
        Callable<Path> choice = () -> NativeLibraries.folder(temporary, temporary.resolve("data"));
        ExecutorService nodes = Executors.newFixedThreadPool(5);
        try {
            for (Future<Path> chosen : nodes.invokeAll(Collections.nCopies(2_000, choice))) {
                assertThat(chosen.get()).isEqualTo(temporary);
            }
        } finally {
            nodes.shutdown();
        }
    }
}
