package io.weir.node.app.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A child JVM of the demo.
 *
 * @param name the display name: {@code node 1}, {@code backend b1}
 * @param log its output file
 */
record DemoProcess(String name, Process process, Path log) {
    /**
     * Starts child processes.
     *
     * @param home the installation directory, containing {@code jvm/ROLE.args}
     * @param folder holds logs and {@code NAME.pid}
     * @param keep whether to keep the folder when the demo dies
     */
    record Launcher(Path home, Path folder, boolean keep) {
        /**
         * Starts a process.
         *
         * @param role selects the JVM flags: {@code node} or {@code backend}
         */
        DemoProcess start(String name, String role, List<String> arguments) throws IOException {
            List<String> command = new ArrayList<>();
            if (Files.isExecutable(SETSID)) {
                // Ctrl-C reaches the whole foreground process group, but only the demo should receive it.
                command.add(SETSID.toString());
            }
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.add("@" + home.resolve("jvm").resolve(role + ".args"));
            if (role.equals("node")) {
                command.addAll(flags(System.getProperty("weir.archive")));
                command.addAll(flags(System.getenv("WEIR_JAVA_OPTS")));
            }
            command.add(ParentWatchdog.class.getName());
            command.add(keep ? ParentWatchdog.KEEP : folder.toString());
            command.addAll(arguments);
            String file = name.replace(' ', '-');
            Path log = folder.resolve(file + ".log");
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            DemoProcess child = new DemoProcess(name, builder.start(), log);
            Files.writeString(folder.resolve(file + ".pid"), child.pid() + "\n");
            return child;
        }

        /** Splits the launcher's JVM flags: the class archive and user options. */
        private static List<String> flags(@Nullable String text) {
            return text == null || text.isBlank()
                    ? List.of()
                    : List.of(text.strip().split("\\s+"));
        }
    }

    private static final Path SETSID = Path.of("/usr/bin/setsid");
    private static final int LAST_LINES = 5;

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Requests graceful termination. */
    void end() {
        // Process.destroy also closes the standard input, and the watchdog would then halt it and remove the folder.
        process.toHandle().destroy();
    }

    /** Waits for the process to exit and kills it on timeout. */
    void awaitEnd(long millis) throws InterruptedException {
        if (!process.waitFor(millis, TimeUnit.MILLISECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }

    /** The end of its log, for a message about why it died. */
    String logTail() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }
}
