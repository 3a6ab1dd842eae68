package io.weir.node.testkit;

import io.weir.node.app.Main;
import io.weir.policy.api.testkit.Scale;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;

/**
 * An installation of the classes under test: {@code jvm/}, {@code examples/}, jars, and the class data archive that halves the
 * start of a node. The first test JVM that needs it makes it for all.
 */
final class TestHome {
    static final Path FOLDER = Path.of("target/test-home").toAbsolutePath();
    static final String ARCHIVE_FLAG = "-XX:SharedArchiveFile=" + FOLDER.resolve("classes.jsa");

    /** Optimizing would take half the CPU of a process that lives for seconds, so only the long run does it. */
    static final String JIT_FLAG = "-XX:TieredStopAtLevel=" + Scale.of(1, 4);

    private static final List<Path> SOURCES = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath())
            .filter(Files::exists)
            .toList();
    private static final String CLASS_PATH =
            SOURCES.stream().map(entry -> jar(entry).toString()).collect(Collectors.joining(File.pathSeparator));
    private static final Path FLAGS = Path.of("src/main/dist/jvm");
    private static final Path EXAMPLE = Repository.path("examples/weir.yaml");

    static {
        // The other test JVMs wait. Closing the file releases its lock.
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(FOLDER).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            update();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TestHome() {}

    /** The command that runs {@code weir ARGUMENTS...} with the JVM flags of a role, and one more. */
    static ProcessBuilder command(Class<?> main, String role, String flag, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + FOLDER.resolve("jvm/" + role + ".args"),
                JIT_FLAG,
                flag,
                "-Dweir.home=" + FOLDER,
                main.getName()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLASSPATH", CLASS_PATH);
        builder.environment().putAll(JvmChild.NO_WARM_UP);
        // For the nodes of a demo.
        builder.environment()
                .put(
                        "WEIR_JAVA_OPTS",
                        String.join(" -D", JIT_FLAG, ProcessCluster.CONFIRM_LATE, ProcessCluster.DECIDE_LATE));
        return builder;
    }

    /** A shell script in place of the launcher, with the class archive that is already there. */
    static String script() {
        return """
                #!/bin/sh
                role=cli main=io.weir.node.app.Main archive=
                case $1 in
                    node) role=node archive='%s'; set -- "$@" --set %s ;;
                    demo-backend) role=backend ;;
                    check | help | import) role=tool ;;
                    cert) [ "$2" != local ] || role=tool ;;
                esac
                [ $role != cli ] || main=io.weir.cli.Cli
                export WEIR_NODE_WARM_UP=never CLASSPATH='%s'
                exec '%s/bin/java' "@%s/jvm/$role.args" %s ${archive:+"$archive"} "-Djava.io.tmpdir=$TMPDIR" $main "$@"
                """.formatted(
                        ARCHIVE_FLAG,
                        String.join(" --set ", ProcessCluster.CONFIRM_LATE, ProcessCluster.DECIDE_LATE),
                        CLASS_PATH,
                        System.getProperty("java.home"),
                        FOLDER,
                        JIT_FLAG);
    }

    /** The JVM archives classes only from jars. */
    private static Path jar(Path entry) {
        if (!Files.isDirectory(entry)) {
            return entry;
        }
        // The launcher finds the jar of the command line by its name.
        String module = entry.toString().replaceAll(".*/([^/]+)/target/.*|.*", "$1");
        String prefix = entry.endsWith("test-classes") ? "lib/tests-" : "lib/weir-";
        return FOLDER.resolve(prefix + module + "-" + SOURCES.indexOf(entry) + ".jar");
    }

    /** Makes a distribution with the real launcher and no class archive; returns the launcher. */
    static Path install(Path home) throws IOException {
        Path lib = Files.createDirectories(home.resolve("lib"));
        for (Path entry : SOURCES) {
            Path copy = lib.resolve(jar(entry).getFileName());
            if (!entry.endsWith("test-classes") && !Files.exists(copy)) {
                Files.copy(jar(entry), copy);
            }
        }
        Path jvm = Files.createDirectories(home.resolve("jvm"));
        for (Path file : files(FLAGS)) {
            Files.copy(file, jvm.resolve(file.getFileName()));
        }
        return Files.copy(Repository.path("weir"), home.resolve("weir"));
    }

    private static void update() throws IOException {
        Path stamp = FOLDER.resolve("stamp");
        String current = fingerprint();
        if (Files.exists(stamp) && Files.readString(stamp).equals(current)) {
            return;
        }
        for (String folder : List.of("jvm", "examples", "lib")) {
            Files.createDirectories(FOLDER.resolve(folder));
        }
        for (Path file : files(FLAGS)) {
            Files.write(FOLDER.resolve("jvm").resolve(file.getFileName()), Files.readAllBytes(file));
        }
        Files.write(FOLDER.resolve("examples/weir.yaml"), Files.readAllBytes(EXAMPLE));
        for (Path entry : SOURCES) {
            if (Files.isDirectory(entry)) {
                pack(entry);
            }
        }
        Path archive = FOLDER.resolve("classes.jsa");
        Path log = FOLDER.resolve("prepare.log");
        Files.deleteIfExists(archive);
        // If this fails, nodes only start more slowly.
        command(Main.class, "node", "-XX:ArchiveClassesAtExit=" + archive, List.of("prepare"))
                .redirectOutput(log.toFile())
                .start()
                .onExit()
                .join();
        Files.writeString(stamp, current);
    }

    private static String fingerprint() throws IOException {
        StringBuilder all = new StringBuilder(Runtime.version().toString());
        for (Path entry :
                Stream.concat(SOURCES.stream(), Stream.of(FLAGS, EXAMPLE)).toList()) {
            for (Path file : files(entry)) {
                all.append(file).append(Files.getLastModifiedTime(file).toMillis());
            }
        }
        return Hashes.sha256(all.toString());
    }

    private static void pack(Path folder) throws IOException {
        try (JarOutputStream jar = new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(jar(folder))))) {
            jar.setLevel(Deflater.NO_COMPRESSION);
            for (Path file : files(folder)) {
                jar.putNextEntry(new JarEntry(folder.relativize(file).toString()));
                Files.copy(file, jar);
            }
        }
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
