package io.weir.node.app;

import io.weir.cli.PackageLayout;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.NamedFiles;
import io.weir.node.invitations.JoinException;
import io.weir.node.invitations.JoinToken;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code weir join} as root on a machine with the package. The join itself runs as the service's user, so that root writes nothing into a
 * folder of that user. Blocks.
 */
final class ServiceJoin {
    private static final String USER = "weir";
    private static final long MAX_SECONDS = 90;
    private static final Pattern VARIABLE = Pattern.compile("\\s*(WEIR_\\w+)=([\"']?)(.*)\\2\\s*");

    private final PackageLayout layout;
    private final JoinToken token;
    private final List<String> options;
    private final Consumer<String> notes;

    ServiceJoin(PackageLayout layout, JoinToken token, List<String> options, Consumer<String> notes) {
        this.layout = layout;
        this.token = token;
        this.options = options;
        this.notes = notes;
    }

    /** Returns the exit status. */
    int run(boolean dryRun, boolean discard, boolean starts) throws IOException, SettingsException {
        if (!Files.isWritable(layout.settings())) {
            throw new JoinException("the package's service needs root. Repeat the command with sudo");
        }
        Path dataDir = createDataDirectory();
        // The service stops only for a token that the cluster accepts.
        if (dryRun || discard) {
            int status = asUser("--dry-run");
            if (status == JoinCommand.JOINED_ALREADY) {
                return dryRun ? 0 : finish(dataDir, starts);
            }
            if (status != 0 || dryRun) {
                return status;
            }
            systemctl("stop");
        }
        int status = asUser("--no-start");
        return status == 0 ? finish(dataDir, starts) : status;
    }

    private int finish(Path dataDir, boolean starts) throws IOException {
        layout.requireCluster();
        return starts ? start(dataDir) : 0;
    }

    /** systemd would do that only at the first start. */
    private Path createDataDirectory() throws IOException, SettingsException {
        Path dataDir =
                NodeSettingsReader.dataDir(SettingSources.of(Optional.of(layout.settings()), List.of(), variables()));
        if (Files.notExists(dataDir)) {
            Files.createDirectories(dataDir);
            if (run(List.of("chown", USER + ":" + USER, dataDir.toString())) != 0) {
                Files.delete(dataDir);
                throw new JoinException(
                        dataDir + " cannot be given to the user " + USER + ". Install the package again");
            }
        }
        return dataDir;
    }

    /** The settings in the service's environment. */
    private Map<String, String> variables() throws IOException {
        Map<String, String> all = new HashMap<>();
        if (Files.exists(layout.environment())) {
            for (String line : NamedFiles.read(layout.environment()).lines().toList()) {
                Matcher variable = VARIABLE.matcher(line);
                if (variable.matches() && !variable.group(1).equals("WEIR_JAVA_OPTS")) {
                    all.put(variable.group(1), variable.group(3));
                }
            }
        }
        return all;
    }

    private int asUser(String mode) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "setpriv",
                "--reuid",
                USER,
                "--regid",
                USER,
                "--init-groups",
                layout.launcher().toString(),
                "join",
                "-",
                "--as-user",
                mode,
                "--config=" + layout.settings()));
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command)
                .inheritIO()
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .directory(Path.of("/").toFile());
        builder.environment().putAll(variables());
        Process child = builder.start();
        try (OutputStream in = child.getOutputStream()) {
            in.write(token.text().getBytes(StandardCharsets.US_ASCII));
        }
        return await(child);
    }

    private int start(Path dataDir) throws IOException {
        if (systemctl("enable") != 0 || !hasSystemd()) {
            notes.accept("systemd does not run, so start the node yourself, as the user " + USER
                    + ": weir node --config " + layout.settings());
            return 0;
        }
        notes.accept("Starting the service weir. It is ready after its warm-up, in about 20 s.");
        if (systemctl("start") != 0) {
            notes.accept(
                    "weir: the node has joined, but is not ready. `systemctl status weir` and `journalctl -u weir` have the reason.");
            return JoinCommand.FAILED;
        }
        notes.accept("The node is ready, and keeps its data in " + dataDir + ". `sudo weir status` shows the cluster.");
        return 0;
    }

    private static boolean hasSystemd() throws IOException {
        return run(List.of("systemctl", "show", "--property=Version")) == 0;
    }

    private static int systemctl(String verb) throws IOException {
        return run(List.of("systemctl", verb, "weir"));
    }

    /** Returns -1 if the program is missing or takes too long. */
    private static int run(List<String> command) throws IOException {
        Process child;
        try {
            child = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException missing) {
            return -1;
        }
        return await(child);
    }

    private static int await(Process child) throws InterruptedIOException {
        try {
            return child.waitFor(MAX_SECONDS, TimeUnit.SECONDS) ? child.exitValue() : -1;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            child.destroy();
        }
    }
}
