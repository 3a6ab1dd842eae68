package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.policy.api.testkit.Scale;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An earlier release, compiled from the history of this repository against today's libraries. */
public enum PreviousRelease {
    V0_4_0("9ea6379e", "policy-api", "policies/*", "cli", "kubernetes", "importers"),
    V0_3_0("8905c4eb", "policy-api", "policies/*", "cli", "kubernetes"),
    V0_2_0("2b71537a", "policy-api", "policies/*", "cli"),
    V0_1_0("326b5f6");

    private static final Path ROOT = Repository.path("");

    private final String commit;

    @SuppressWarnings("ImmutableEnumChecker") // toList is immutable
    private final List<String> modules;

    /** @param modules beside the three that every release has */
    PreviousRelease(String commit, String... modules) {
        this.commit = commit;
        this.modules = Stream.concat(Stream.of("protocols", "cluster-config", "node"), Stream.of(modules))
                .toList();
    }

    /** The only release whose nodes can share a cluster with today's. */
    public static PreviousRelease last() {
        return values()[0];
    }

    /** The last release, and with {@code --long} all that have the policy API. */
    public static Stream<PreviousRelease> tested() {
        return Stream.of(values())
                .filter(release -> release.modules.contains("policy-api"))
                .limit(Scale.of(1, values().length));
    }

    public boolean isAtLeast(PreviousRelease other) {
        return compareTo(other) <= 0;
    }

    /** Such as {@code 0.3.0}. */
    public String version() {
        return name().substring(1).replace('_', '.');
    }

    private Path folder() {
        return Path.of("target", "releases", commit).toAbsolutePath();
    }

    /** Its class path. Builds it at the first call in a checkout, and skips the test if the history is missing. */
    public String classPath() throws IOException, InterruptedException {
        List<String> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry ->
                        entry.endsWith(".jar") && !Path.of(entry).startsWith(ROOT) && !entry.contains("/io/weir/"))
                .toList();
        Path done = folder().resolve("done");
        try (FileChannel lock = ForkLock.open("previous-release")) {
            lock.lock();
            if (!Files.exists(done)) {
                build(String.join(File.pathSeparator, libraries));
                Files.createFile(done);
            }
        }
        List<String> all = new ArrayList<>(List.of(folder().resolve("classes").toString()));
        // Each module has its own file of the same name in META-INF/services.
        try (Stream<Path> folders = Files.find(folder(), 5, (path, any) -> path.endsWith("src/main/resources"))) {
            folders.map(Path::toString).sorted().forEach(all::add);
        }
        all.addAll(libraries);
        return String.join(File.pathSeparator, all);
    }

    private void build(String libraries) throws IOException, InterruptedException {
        Files.createDirectories(folder());
        List<String> archive = new ArrayList<>(
                List.of("git", "-C", ROOT.toString(), "archive", "-o", folder() + "/sources.tar", commit));
        modules.forEach(module -> archive.add(module + "/src/main/*"));
        assumeTrue(run(archive).isEmpty(), "the history of the repository lacks the release " + commit);
        assertThat(run(List.of("tar", "xf", "sources.tar"))).isEmpty();
        try (Stream<Path> files = Files.walk(folder())) {
            Files.write(
                    folder().resolve("files"),
                    files.map(folder()::relativize)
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
    private String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(folder().toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? "" : command.get(0) + " failed: " + output;
    }
}
