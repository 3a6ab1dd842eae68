package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Release 0.2.0, compiled from the history of this repository against today's libraries. */
public final class PreviousRelease {
    private static final String COMMIT = "2b71537a";
    private static final List<String> MODULES = List.of("protocols", "cluster-config", "policy-api", "node");
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path FOLDER = Path.of("target", "release-" + COMMIT).toAbsolutePath();

    private PreviousRelease() {}

    /** Its class path. Builds it at the first call in a checkout, and skips the test if the history is missing. */
    public static String classPath() throws IOException, InterruptedException {
        List<String> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry ->
                        entry.endsWith(".jar") && !Path.of(entry).startsWith(ROOT) && !entry.contains("/io/weir/"))
                .toList();
        Path done = FOLDER.resolve("done");
        try (FileChannel lock = ForkLock.open("previous-release")) {
            lock.lock();
            if (!Files.exists(done)) {
                build(String.join(File.pathSeparator, libraries));
                Files.createFile(done);
            }
        }
        List<String> all = new ArrayList<>(List.of(FOLDER.resolve("classes").toString()));
        MODULES.forEach(
                module -> all.add(FOLDER.resolve(module + "/src/main/resources").toString()));
        all.addAll(libraries);
        return String.join(File.pathSeparator, all);
    }

    private static void build(String libraries) throws IOException, InterruptedException {
        Files.createDirectories(FOLDER);
        List<String> archive = new ArrayList<>(
                List.of("git", "-C", ROOT.toString(), "archive", "-o", FOLDER + "/sources.tar", COMMIT));
        MODULES.forEach(module -> archive.add(module + "/src/main"));
        assumeTrue(run(archive).isEmpty(), "the history of the repository lacks release 0.2.0 (" + COMMIT + ")");
        assertThat(run(List.of("tar", "xf", "sources.tar"))).isEmpty();
        try (Stream<Path> files = Files.walk(FOLDER)) {
            Files.write(
                    FOLDER.resolve("files"),
                    files.map(FOLDER::relativize)
                            .map(Path::toString)
                            .filter(file -> file.endsWith(".java"))
                            .toList());
        }
        String javac = Path.of(System.getProperty("java.home"), "bin", "javac").toString();
        assertThat(run(List.of(
                        javac,
                        "-J-XX:+UseSerialGC",
                        "-J-XX:TieredStopAtLevel=1",
                        "-parameters",
                        "-proc:none",
                        "-nowarn",
                        "-encoding",
                        "UTF-8",
                        "-cp",
                        libraries,
                        "-d",
                        "classes",
                        "@files")))
                .isEmpty();
    }

    /** Empty if the command succeeds, otherwise its output. */
    private static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? "" : command.get(0) + " failed: " + output;
    }
}
