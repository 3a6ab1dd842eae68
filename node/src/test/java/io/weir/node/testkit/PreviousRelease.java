package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.support.Folders;
import io.weir.policy.api.testkit.Scale;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An earlier release, compiled from the history of this repository, with the libraries of its POMs. The result stays in the user's cache, in
 * {@code weir/releases/VERSION}, where all checkouts and test JVMs share it.
 */
public enum PreviousRelease {
    V0_7_0("64ff52da1", "policy-api", "core/*", "features/*", "cli", "kubernetes", "importers"),
    V0_6_0("76153868f", "policy-api", "core/*", "features/*", "cli", "kubernetes", "importers"),
    V0_5_0("8a07d038", "policy-api", "core/*", "features/*", "cli", "kubernetes", "importers"),
    V0_4_0("9ea6379e", "policy-api", "policies/*", "cli", "kubernetes", "importers"),
    V0_3_0("8905c4eb", "policy-api", "policies/*", "cli", "kubernetes"),
    V0_2_0("2b71537a", "policy-api", "policies/*", "cli"),
    V0_1_0("326b5f6");

    private static final Path ROOT = Repository.path("");
    private static final String CLASSES = "classes.jar";
    private static final String JAVA_HOME = System.getProperty("java.home");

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
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path root = cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache);
        return root.resolve("weir/releases").resolve(version()).toAbsolutePath();
    }

    /** The jar with the classes of all its modules. Compiles them unless they are cached, and skips the test if the history is missing. */
    public Path classes() throws IOException {
        makeOnce(folder(), this::build);
        return folder().resolve(CLASSES);
    }

    /** It begins with {@link #classes}. */
    public String classPath() throws IOException {
        return String.join(
                File.pathSeparator,
                classes().toString(),
                jars(folder().resolve("resources")),
                jars(folder().resolve("lib")));
    }

    private static String jars(Path folder) throws IOException {
        try (Stream<Path> jars = Files.list(folder)) {
            return jars.sorted().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        }
    }

    /**
     * The JVM flag for the class data archive of a {@link #classPath}. Only the last release has one, because tests start its nodes often.
     * An archive is valid for one JDK and one set of jars.
     */
    static String archiveFlag(String classPath) {
        if (!classPath.startsWith(last().folder().toString())) {
            return "-Xshare:auto";
        }
        String jars = Stream.of(classPath.split(File.pathSeparator))
                .map(jar -> jar + new File(jar).lastModified())
                .collect(Collectors.joining());
        Path archive = last().folder()
                .resolve(Hashes.sha256(JAVA_HOME + Runtime.version() + jars).substring(0, 16) + ".jsa");
        try {
            makeOnce(archive, work -> {
                Path file = work.resolve("classes.jsa");
                String failure = run(
                        work,
                        List.of(
                                JAVA_HOME + "/bin/java",
                                "@" + Repository.path("node/src/main/dist/jvm/node.args"),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:ArchiveClassesAtExit=" + file,
                                "-cp",
                                classPath,
                                "io.weir.node.app.Main",
                                "prepare"));
                assertThat(failure).isEmpty();
                return file;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "-XX:SharedArchiveFile=" + archive;
    }

    private interface Maker {
        /** Returns the file or folder that it has made in the empty folder. */
        Path make(Path work) throws IOException;
    }

    /** The target appears as a whole or not at all. Other JVMs wait for the one that makes it. */
    private static synchronized void makeOnce(Path target, Maker maker) throws IOException {
        if (Files.exists(target)) {
            return;
        }
        Files.createDirectories(target.getParent());
        Path work = Path.of(target + ".work");
        try (FileChannel lock =
                FileChannel.open(Path.of(target + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(target)) {
                Folders.delete(work); // of a JVM that was killed
                try {
                    Files.move(maker.make(Files.createDirectory(work)), target, StandardCopyOption.ATOMIC_MOVE);
                } finally {
                    Folders.delete(work);
                }
            }
        }
    }

    private Path build(Path work) throws IOException {
        List<String> archive =
                new ArrayList<>(List.of("git", "-C", ROOT.toString(), "archive", "-o", work + "/sources.tar", commit));
        archive.add("*pom.xml");
        modules.forEach(module -> archive.add(module + "/src/main/*"));
        assumeTrue(run(work, archive).isEmpty(), "the history of the repository lacks the release " + commit);
        assertThat(run(work, List.of("tar", "xf", "sources.tar"))).isEmpty();
        List<Path> sources;
        try (Stream<Path> all = Files.walk(work)) {
            sources = all.map(work::relativize).sorted().toList();
        }
        Files.write(
                work.resolve("files"),
                sources.stream()
                        .map(Path::toString)
                        .filter(file -> file.endsWith(".java"))
                        .toList());
        Path result = work.resolve("result");
        copyLibraries(work, result.resolve("lib"));
        assertThat(run(
                        work,
                        List.of(
                                JAVA_HOME + "/bin/javac",
                                "-J-XX:+UseSerialGC",
                                "-J-XX:TieredStopAtLevel=1",
                                "--release=17", // as these releases were built
                                "-parameters",
                                "-proc:none",
                                "-nowarn",
                                "-encoding",
                                "UTF-8",
                                "-cp",
                                jars(result.resolve("lib")),
                                "-d",
                                "classes",
                                "@files")))
                .isEmpty();

        Jars.pack(work.resolve("classes"), result.resolve(CLASSES));
        // Modules have files of the same name in META-INF/services, so each gets a jar.
        Path resources = Files.createDirectory(result.resolve("resources"));
        for (Path source : sources) {
            if (source.endsWith("src/main/resources")) {
                String module = source.subpath(0, source.getNameCount() - 3).toString();
                Jars.pack(work.resolve(source), resources.resolve(module.replace('/', '-') + ".jar"));
            }
        }
        return result;
    }

    /** Maven compiles nothing here. It needs the phase only to find the modules. */
    private static void copyLibraries(Path work, Path target) throws IOException {
        assertThat(run(
                        work,
                        List.of(
                                "mvn",
                                "-B",
                                "-q",
                                "-pl=node",
                                "-am",
                                "-Dmaven.main.skip=true",
                                "-Dmaven.resources.skip=true",
                                "-Dmaven.test.skip=true",
                                "-Denforcer.skip=true",
                                "test-compile",
                                "dependency:copy-dependencies",
                                "-DincludeScope=runtime",
                                "-DexcludeGroupIds=io.weir",
                                "-DoutputDirectory=" + target)))
                .isEmpty();
    }

    /** Empty if the command succeeds, otherwise its output. */
    private static String run(Path folder, List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.onExit().join().exitValue() == 0 ? "" : command.getFirst() + " failed: " + output;
    }
}
