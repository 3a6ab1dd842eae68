package io.weir.node.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.cli.Cli;
import io.weir.cli.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;

/** The CLI in this process. */
public final class TestCli {
    private TestCli() {}

    /** Runs a command against the first node, and requires its exit status. Returns stdout, then stderr. */
    public static String run(NodeCluster cluster, Path folder, Path tokenFile, int status, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Map<String, String> environment = Map.of(
                "WEIR_SERVER", cluster.admin(0, "").toString(),
                "WEIR_TOKEN_FILE", tokenFile.toString(),
                "WEIR_BACKUP_PASSPHRASE", "a passphrase for tests");
        int exit = Cli.run(
                new Terminal(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        environment,
                        folder,
                        false,
                        false),
                line.split(" "));
        String output = out.toString(UTF_8) + err.toString(UTF_8);
        assertThat(exit).as("weir %s: %s", line, output).isEqualTo(status);
        return output;
    }
}
