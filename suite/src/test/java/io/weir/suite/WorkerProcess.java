package io.weir.suite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** A {@link Worker} as the suite sees it. It starts with the first class, and again after a class has ended its JVM. */
final class WorkerProcess implements AutoCloseable {
    /** Computations run long enough to gain from the optimizing compiler, if it takes only their hottest methods. */
    private static final List<String> FOR_COMPUTATIONS = List.of(
            "-XX:TieredStopAtLevel=4",
            "-XX:Tier4InvocationThreshold=100000",
            "-XX:Tier4MinInvocationThreshold=12000",
            "-XX:Tier4CompileThreshold=300000",
            "-XX:Tier4BackEdgeThreshold=800000");

    enum Priority {
        NORMAL,
        /** It yields the processors to the other workers, and runs only computations. */
        BACKGROUND;

        boolean runs(TestClasses.Entry entry) {
            return this == NORMAL || entry.isComputation();
        }
    }

    final Priority priority;
    private final ProcessBuilder command;
    private volatile @Nullable Process process;

    /** Its JVM also gets the flags of this one. */
    WorkerProcess(Path reports, List<String> excludedTags, Priority priority) {
        this.priority = priority;
        List<String> words = new ArrayList<>(priority == Priority.BACKGROUND ? List.of("nice") : List.of());
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        words.addAll(List.of("-Xms1g", "-Xmn500m", "-Xmx2g"));
        if (priority == Priority.BACKGROUND) {
            words.addAll(FOR_COMPUTATIONS);
        }
        if (Boolean.getBoolean("weir.long")) {
            words.addAll(List.of("-XX:TieredStopAtLevel=4", "-Djunit.jupiter.execution.timeout.default=2h"));
        }
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), Worker.class.getName(), reports.toString()));
        words.addAll(excludedTags);
        command = new ProcessBuilder(words).redirectErrorStream(true);
    }

    ClassResult run(String name) throws IOException {
        Process running = process;
        if (running == null) {
            running = command.start();
            process = running;
        }
        new PrintStream(running.getOutputStream(), true, UTF_8).println(name);
        BufferedReader output = running.inputReader(UTF_8);
        StringBuilder other = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(Worker.RESULT)) {
                return JsonMapper.shared().readValue(line.substring(Worker.RESULT.length()), ClassResult.class);
            }
            other.append("\n    ").append(line);
        }
        process = null;
        String failure =
                name + ": its JVM ended with status " + running.onExit().join().exitValue() + other;
        return new ClassResult(name, 0, 0, 0, List.of(), List.of(failure));
    }

    /** The JVMs that its tests have started, and that run now. */
    List<Long> jvms() {
        Process running = process;
        return running == null
                ? List.of()
                : running.descendants()
                        .filter(WorkerProcess::isJvm)
                        .map(ProcessHandle::pid)
                        .toList();
    }

    /** A JVM that starts another program is briefly seen twice, with the same arguments. */
    static boolean isJvm(ProcessHandle process) {
        ProcessHandle.Info info = process.info();
        return info.command().orElse("").matches(".*/(java|javac|jcmd)")
                && !info.commandLine()
                        .equals(process.parent().flatMap(parent -> parent.info().commandLine()));
    }

    @Override
    public void close() throws IOException {
        Process running = process;
        if (running != null) {
            running.getOutputStream().close();
            running.onExit().join();
        }
    }
}
