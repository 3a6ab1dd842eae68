package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.Main;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A real process of Weir, from the classes under test and with the flags that the launcher gives it. */
public final class JvmChild implements TestNode {
    /** A variable, because earlier releases reject a setting that they do not know. A test's own {@code --set} takes precedence. */
    static final Map<String, String> NO_WARM_UP = Map.of("WEIR_NODE_WARM_UP", "never");

    private final Process process;
    private final Path log;
    private final CompletableFuture<Void> cleanedUp;

    private JvmChild(Process process, Path log) {
        this.process = process;
        this.log = log;
        cleanedUp = process.onExit().thenRun(() -> FakeTime.cleanUpAfter(process.pid()));
    }

    /**
     * Starts {@code weir ARGUMENTS...}.
     *
     * @param role whose JVM flags: {@code node}, {@code tool}, {@code backend}
     * @param log where its output goes
     */
    public static JvmChild start(String role, Path log, List<String> arguments) {
        return start(List.of(), role, log, arguments);
    }

    /** @param wrapper a command that becomes the JVM, such as {@code nsenter} */
    private static JvmChild start(List<String> wrapper, String role, Path log, List<String> arguments) {
        return start(wrapper, Main.class, role, log, arguments);
    }

    static JvmChild start(List<String> wrapper, Class<?> main, String role, Path log, List<String> arguments) {
        // The archive is made for a node's flags. A demo passes it on to its nodes.
        String archive = role.equals("node") ? TestHome.ARCHIVE_FLAG : "-Dweir.archive=" + TestHome.ARCHIVE_FLAG;
        TestKind.PROCESS.requireTag();
        ProcessBuilder builder = TestHome.command(main, role, archive, arguments)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.command().addAll(0, wrapper);
        try {
            return new JvmChild(builder.start(), log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a node that lists the classes it loads, and their sources, in a file. */
    public static JvmChild startListingClasses(Path classes, Path log, List<String> arguments) {
        return start(
                List.of("env", "JAVA_TOOL_OPTIONS=-Xlog:class+load:file=" + classes + ":none"), "node", log, arguments);
    }

    /** Starts a short-lived command with a heap such as {@code 64m}, instead of the one that its role has. */
    public static JvmChild startTool(String heap, Path log, List<String> arguments) {
        return start(List.of("env", "_JAVA_OPTIONS=-Xmx" + heap), "tool", log, arguments);
    }

    /** Makes a distribution of the classes under test in a folder, and returns its launcher. */
    public static Path install(Path home) throws IOException {
        return TestHome.install(home);
    }

    /** Writes a command {@code weir} into the folder, which starts sooner than a new installation. Returns the folder. */
    public static Path writeCommand(Path folder) throws IOException {
        TestKind.PROCESS.requireTag();
        Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("weir"), TestHome.script()),
                PosixFilePermissions.fromString("rwx------"));
        return folder;
    }

    /** Starts {@code weir ARGUMENTS...} as an operator does, with no flags but those of the distribution. */
    public static JvmChild launch(Path launcher, Path log, List<String> arguments) throws IOException {
        TestKind.PROCESS.requireTag();
        ProcessBuilder builder = new ProcessBuilder("sh", launcher.toString());
        builder.command().addAll(arguments);
        builder.environment().keySet().removeAll(List.of("WEIR_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        builder.environment().putAll(NO_WARM_UP);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return new JvmChild(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }

    /** Starts a node of another release, from its class path. */
    static JvmChild startRelease(List<String> wrapper, String classPath, Path log, List<String> arguments) {
        TestKind.PROCESS.requireTag();
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@src/main/dist/jvm/node.args",
                "-XX:TieredStopAtLevel=1",
                PreviousRelease.archiveFlag(classPath),
                "-cp",
                classPath,
                "io.weir.node.app.Main");
        builder.command().addAll(0, wrapper);
        builder.command().addAll(arguments);
        try {
            return new JvmChild(
                    builder.redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start(),
                    log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends it a signal, by its name: {@code STOP} freezes it, {@code CONT} wakes it. */
    public void signal(String name) {
        try {
            new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start().waitFor();
            // A process runs on until one of its threads has taken the signal.
            Path status = Path.of("/proc/" + pid() + "/status");
            while (name.equals("STOP")
                    && Files.exists(status)
                    && !Files.readString(status).contains("(stopped)")) {
                Await.sleep(5);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    public long pid() {
        return process.pid();
    }

    /** The output of a diagnostic command of its JVM, such as {@code GC.run}. */
    public String jcmd(String command) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try {
            Process call = new ProcessBuilder(jcmd, Long.toString(pid()), command)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(call.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(call.onExit().join().exitValue()).as(output).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    @Override
    public int terminate() {
        process.destroy();
        return awaitEnd();
    }

    @Override
    public String output() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return "(no output: " + e + ")";
        }
    }

    @Override
    public void close() {
        kill();
    }

    @Override
    public int awaitEnd() {
        return awaitEnd(Await.SECONDS);
    }

    public int awaitEnd(long seconds) {
        try {
            if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("did not end within " + seconds + " s:\n" + output());
            }
            cleanedUp.join();
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while a process ends", e);
        }
    }
}
