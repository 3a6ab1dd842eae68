package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSecretsTest {
    @Test
    void givesUpOnAPipeWithoutAWriter(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        LocalSecrets secrets = new LocalSecrets(folder, Map.of());
        assertThatThrownBy(() -> secrets.readPipe(pipe, Duration.ZERO)).hasMessageContaining(pipe + " is a pipe");
        Files.writeString(pipe, ""); // ends the waiting thread
    }
}
