package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.testkit.Repository;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher as far as it goes without building: in a distribution, and when something is missing. */
@Tag("process")
class LauncherTest {
    private static final Path ROOT = Repository.path("");
    private static final Path USUAL_JAVA = Path.of(System.getProperty("java.home"));

    private record Outcome(int status, String output) {}

    @TempDir
    private Path folder;

    @Test
    void onlyACheckoutListsTheTasksForDevelopers() throws Exception {
        Outcome help = run(distribution(), Map.of(), "--help");
        assertThat(help.status()).isZero();
        assertThat(help.output())
                .contains("demo", "node", "check FILE", "cert local", "--version")
                .doesNotContainPattern("(?m)^  (build|test|docs|bench|package) ");
        assertThat(run(ROOT.resolve("weir"), Map.of(), "--help").output())
                .contains("check FILE", "  test --all", "  bench cluster");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "test",
                "test --all",
                "test --faults 7",
                "docs --update",
                "package",
                "build",
                "bench regions",
                "bench kubernetes"
            })
    void helpInstallsNothing(String command) throws Exception {
        Path checkout = distribution().resolveSibling("");
        Files.writeString(checkout.resolve("pom.xml"), "  <version>1.2.3</version>\n");
        for (String part : List.of("bench", "scripts")) {
            Files.createSymbolicLink(checkout.resolve(part), ROOT.resolve(part).toAbsolutePath());
        }
        for (String program : List.of("apt-get", "micromamba")) {
            script("bin/" + program, "touch '" + folder + "/installed'");
        }
        script("bin/mvn", "exit 1");

        Outcome help = run(
                checkout.resolve("weir"),
                Map.of("PATH", folder.resolve("bin") + ":/usr/bin:/bin"),
                (command + " --help").split(" "));

        assertThat(help.status()).isZero();
        assertThat(help.output()).contains("usage: weir").doesNotContain("installing", "please install");
        assertThat(folder.resolve("installed")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"build --hlep, --hlep", "test --fsat, --fsat", "bench plian, plian"})
    void aMistypedArgumentIsNamedBeforeAnythingIsBuiltOrInstalled(String command, String typo) throws Exception {
        for (String program : List.of("apt-get", "mvn")) {
            script("bin/" + program, "touch '" + folder + "/called'; exit 1");
        }
        Outcome outcome =
                run(ROOT.resolve("weir"), Map.of("PATH", folder.resolve("bin") + ":/usr/bin:/bin"), command.split(" "));
        assertThat(outcome.status()).isEqualTo(2);
        assertThat(outcome.output()).contains("'" + typo + "'");
        assertThat(folder.resolve("called")).doesNotExist();
    }

    @Test
    void anUnknownCommandIsNamed() throws Exception {
        Outcome outcome = run(distribution(), Map.of(), "dance");
        assertThat(outcome.status()).isEqualTo(2);
        assertThat(outcome.output()).contains("there is no command 'dance'");
    }

    @ParameterizedTest
    @CsvSource({
        "-s reload, weir reload",
        "-t, weir check",
        "-c a.conf -t, weir check",
        "validate a.yaml, weir check",
        "config parse a.yml, weir check",
        "start, weir node",
        "run --config a, weir node",
        "--configFile=a.yml, weir node",
        "weir.yaml, weir node",
        "reverse-proxy --to :80, weir proxy",
        "gateway sync, weir apply",
        "healthcheck, weir status",
        "stop, SIGTERM"
    })
    void aCommandOfAnotherGatewayLeadsToWeirs(String line, String advice) throws Exception {
        Outcome outcome = run(distribution(), Map.of(), line.split(" "));
        assertThat(outcome.status()).isEqualTo(2);
        assertThat(outcome.output()).contains(advice).doesNotContain("usage:");
    }

    @Test
    void whatNeedsSourcesIsRefusedInADistribution() throws Exception {
        Outcome outcome = run(distribution(), Map.of(), "test");
        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.output()).contains("'test' works in a checkout of the sources", "weir check FILE");
    }

    @Test
    void anOldJavaIsNamedWithItsVersionAndWhatToDo() throws Exception {
        script("jdk/bin/java", "echo 'openjdk version \"24.0.2\" 2025-07-15' >&2");
        script("bin/java", "echo 'java version \"1.8.0_402\"' >&2");
        Map<String, String> environment =
                Map.of("JAVA_HOME", folder.resolve("jdk").toString(), "PATH", folder.resolve("bin") + ":/usr/bin:/bin");
        Outcome outcome = run(distribution(), environment, "node");
        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.output()).contains("needs Java 25 or newer", "JAVA_HOME", "(version 24)", "(version 1)");
    }

    @ParameterizedTest
    @CsvSource({"C, C.UTF-8", "POSIX, C.UTF-8", "de_DE.UTF-8, de_DE.UTF-8"})
    void aNodeReadsItsVariablesAsUtf8(String locale, String expected) throws Exception {
        script(
                "jdk/bin/java",
                "case $1 in -version) echo 'openjdk version \"25.0.1\"' >&2;; *) echo \"<$LC_CTYPE>\";; esac");
        Map<String, String> environment =
                Map.of("JAVA_HOME", folder.resolve("jdk").toString(), "LC_ALL", locale);
        assertThat(run(distribution(), environment, "node").output()).contains("<" + expected + ">");
    }

    @Test
    void theCommandGetsItsRolesFlagsAndThoseOfTheUser() throws Exception {
        Path home = folder.resolve("weir-test");
        assertThat(onMachine(1024, 2, "", "-Xmx1g -Dx=y", "--set", "a=b c").strip())
                .isEqualTo("@" + home + "/jvm/node.args -Xmx1g -Dx=y -Dweir.home=" + home + " -Dweir.archive= "
                        + "io.weir.node.app.Main node --set a=b c");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "  512 |  4 | | |",
                " 1950 |  2 | | | -XX:-UseSerialGC -Xmx487m @g1.args",
                " 4096 |  1 | | | -Xmx1024m",
                "32768 |  8 | | | -XX:-UseSerialGC -Xmx8192m -Dio.netty.maxDirectMemory=1073741824 @g1.args",
                "99999 | 64 | | | -XX:-UseSerialGC -Xmx16384m -Dio.netty.maxDirectMemory=2147483648 @g1.args",
                "65536 | 16 | pods/a/memory.max=805306368;pods/a/cpu.max=max 100000 | |",
                "65536 | 16 | pods/a/memory.max=max;pods/memory.max=2147483648 | | -XX:-UseSerialGC -Xmx512m @g1.args",
                "65536 | 16 | memory.max=4294967296;cpu.max=100000 100000 | | -Xmx1024m",
                "65536 | 16 | memory.max=4294967296;cpu.max=150000 100000 | | -XX:-UseSerialGC -Xmx1024m @g1.args",
                "65536 | 16 | memory/memory.limit_in_bytes=2147483648;cpu/cpu.cfs_quota_us=50000;cpu/cpu.cfs_period_us=100000 | | -Xmx512m",
                " 2048 |  1 | memory/memory.limit_in_bytes=9223372036854771712;cpu/cpu.cfs_quota_us=-1;cpu/cpu.cfs_period_us=100000 | | -Xmx512m",
                " 4096 |  2 | | -Xmx300m | -XX:-UseSerialGC -Xmx1024m @g1.args -Xmx300m",
                " 4096 |  2 | | -XX:+UseSerialGC | -Xmx1024m -XX:+UseSerialGC",
                " 4096 |  2 | | -XX:+UseZGC | -XX:-UseSerialGC -Xmx1024m -XX:+UseZGC",
                "  512 |  1 | | -XX:+UseG1GC | -XX:-UseSerialGC @g1.args -XX:+UseG1GC",
                " 4096 |  1 | | -XX:MaxRAMPercentage=50.0 | -Xmx2048m -XX:MaxRAMPercentage=50.0",
                " 4096 |  1 | | -Xms2G | -Xmx2048m -Xms2G",
                " 4096 |  1 | | -Xms1073741824 | -Xmx1024m -Xms1073741824",
                "  512 |  1 | | -Xmx90m | -Xms90m -Xmx90m",
                "  512 |  1 | | -Xms32m -Xmx92160k | -Xms90m -Xms32m -Xmx92160k"
            })
    void aNodeIsSizedForItsMachineOrContainer(int mebibytes, int cores, String groups, String options, String flags)
            throws Exception {
        String output = onMachine(mebibytes, cores, Objects.toString(groups, ""), Objects.toString(options, ""));

        assertThat(output.replace(jvmFolder() + "/", ""))
                .startsWith(("@node.args " + Objects.toString(flags, "")).strip() + " -Dweir.home=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void theHeapAndCollectorInTheVariablesOfTheJvmWinToo(String variable) throws Exception {
        script(
                "jdk/bin/java",
                "case $1 in -version) echo 'openjdk version \"25.0.1\"' >&2;; *) echo \"$@ and $" + variable
                        + "\";; esac");
        Path launcher = distribution();
        Map<String, String> environment = Map.of(
                "JAVA_HOME",
                folder.resolve("jdk").toString(),
                "WEIR_JAVA_OPTS",
                "-Dx=y",
                variable,
                "-Xmx700m -Da=* -XX:+UseZGC -Db=c");

        assertThat(run(launcher, environment, "node").output().strip())
                .contains(" -XX:-UseSerialGC ", " -Xmx700m -XX:+UseZGC -Dx=y ")
                .endsWith(" node and -Da=* -Db=c");
    }

    /**
     * The arguments that Java gets for a node in the control group {@code /pods/a}.
     *
     * @param groups files of {@code /sys/fs/cgroup} as {@code PATH=CONTENT}, separated by semicolons
     */
    private String onMachine(int mebibytes, int cores, String groups, String options, String... arguments)
            throws Exception {
        script("jdk/bin/java", "case $1 in -version) echo 'openjdk version \"25.0.1\"' >&2;; *) echo \"$@\";; esac");
        script("bin/nproc", "echo " + cores);
        Files.writeString(folder.resolve("meminfo"), "MemTotal:  " + mebibytes * 1024L + " kB\nMemFree:  1 kB\n");
        Files.writeString(folder.resolve("cgroup"), "2:memory:/pods/a\n1:cpu:/pods/a\n0::/pods/a\n");
        Path root = Files.createDirectories(folder.resolve("groups"));
        for (String setting : groups.isEmpty() ? new String[0] : groups.split(";", -1)) {
            Path file = root.resolve(setting.substring(0, setting.indexOf('=')));
            Files.createDirectories(file.getParent());
            Files.writeString(file, setting.substring(setting.indexOf('=') + 1) + "\n");
        }
        distribution();
        script("machine", """
                cd "${0%/*}"
                exec unshare --map-root-user --mount sh -ec 'mount --bind meminfo /proc/meminfo
                    mount --bind cgroup /proc/$$/cgroup
                    mount --bind groups /sys/fs/cgroup
                    exec sh weir-test/weir node "$@"' sh "$@"
                """);
        Map<String, String> environment = Map.of(
                "JAVA_HOME",
                folder.resolve("jdk").toString(),
                "PATH",
                folder.resolve("bin") + ":" + System.getenv("PATH"),
                "WEIR_JAVA_OPTS",
                options);
        return run(folder.resolve("machine"), environment, arguments).output();
    }

    @Test
    void firstStartsDoNotWaitForTheArchiveAndMakeItOnce() throws Exception {
        Path launcher = installation();
        Map<String, String> environment = new HashMap<>(java("25.0.1"));
        environment.putAll(Map.of("NOTIFY_SOCKET", "of-the-node", "JAVA_TOOL_OPTIONS", "-Xverify:none"));
        Path hold = Files.createFile(folder.resolve("hold"));

        for (String command : List.of("node", "node", "demo")) {
            assertThat(run(launcher, environment, command).output())
                    .contains("Main " + command)
                    .doesNotContain("SharedArchiveFile");
        }
        awaitTrial();
        Files.delete(hold);
        awaitBackground();

        assertThat(trials()).containsExactly("-XX:AOTCacheOutput nice=19 notify= options=");
        assertThat(made()).singleElement().asString().matches("node-25-\\d+-\\d+\\.jsa");
        String flag = "-XX:SharedArchiveFile=" + jvmFolder().resolve(made().getFirst());
        assertThat(run(launcher, environment, "node").output()).contains(" " + flag);
        assertThat(run(launcher, environment, "demo").output())
                .contains("-Dweir.archive=" + flag)
                .doesNotContain(" " + flag);
    }

    @Test
    void eachJavaVersionKeepsItsArchivesUntilItOrTheJarsChange() throws Exception {
        Path launcher = installation();
        for (String version : List.of("25.0.1", "26.0.1", "25.0.1", "26.0.1")) {
            assertThat(run(launcher, java(version), "prepare").status()).isZero();
        }
        assertThat(trials()).hasSize(4);
        List<String> both = made();
        assertThat(both)
                .map(name -> name.replaceAll("-\\d+-\\d+.jsa", ""))
                .containsExactly("cli-25", "cli-26", "node-25", "node-26");

        run(launcher, java("25.0.2"), "prepare");
        assertThat(made()).hasSize(4).filteredOn(both::contains).containsExactly(both.get(1), both.get(3));

        // As in two builds: only the content differs.
        Path jar = folder.resolve("weir-test/lib/weir-node-1.jar");
        FileTime time = Files.getLastModifiedTime(jar);
        Files.setLastModifiedTime(Files.writeString(jar, Files.readString(jar).replace('#', '!')), time);
        run(launcher, java("26.0.1"), "prepare");
        assertThat(made())
                .filteredOn(name -> name.startsWith("node"))
                .singleElement()
                .isNotIn(both)
                .asString()
                .startsWith("node-26");
    }

    @Test
    void theFlagsAllowAnAotCacheAndKeepTheVerifier() {
        for (String role : List.of("node", "cli")) {
            // The JVM refuses to make the cache with this flag.
            assertThat(Path.of("src/main/dist/jvm/" + role + ".args")).content().doesNotContain("-Xshare");
        }
        List<Path> files = new ArrayList<>(List.of(ROOT.resolve("pom.xml"), ROOT.resolve("weir")));
        for (String role : List.of("node", "cli", "tool", "backend")) {
            files.add(Path.of("src/main/dist/jvm/" + role + ".args"));
        }
        assertThat(files)
                .allSatisfy(file ->
                        assertThat(file).content().doesNotContain("-Xverify", "-noverify", "BytecodeVerification"));
    }

    @Test
    void aFailedTrialIsRepeatedOnRequestOrAfterADay() throws Exception {
        Path launcher = installation();
        Map<String, String> java = java("25.0.1");
        Path broken = Files.createFile(folder.resolve("broken"));
        for (int start = 0; start < 2; start++) {
            assertThat(run(launcher, java, "node").output()).doesNotContain("SharedArchiveFile");
            awaitBackground();
        }
        assertThat(trials()).hasSize(1);

        Outcome outcome = run(launcher, java, "prepare");
        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.output()).contains("disk full", "the class archive 'node' could not be made");

        Files.delete(broken);
        Files.setLastModifiedTime(
                jvmFolder().resolve(made().getFirst()),
                FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        run(launcher, java, "node");
        awaitBackground();
        assertThat(run(launcher, java, "node").output()).contains("SharedArchiveFile");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedTrialIsCleanedUpAndRepeated(boolean forcibly) throws Exception {
        Path launcher = installation();
        Map<String, String> java = java("25.0.1");
        Path hold = Files.createFile(folder.resolve("hold"));
        run(launcher, java, "node");
        awaitTrial();

        // The shell first, so that it does not see its trial fail.
        processesIn(launcher).forEach(forcibly ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
        if (forcibly) {
            processesIn(folder).forEach(ProcessHandle::destroyForcibly);
        }
        awaitBackground();
        assertThat(made()).hasSize(forcibly ? 1 : 0).allMatch(name -> name.startsWith("node.tmp."));

        Files.delete(hold);
        // A child of the killed trial may still hold the lock, which this command waits for.
        run(launcher, java, "prepare");
        assertThat(made()).hasSize(2).allMatch(name -> name.endsWith(".jsa"));
    }

    /** The first case shows that the others could find a process. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true  | $0 node; true",
                "false | exec $0 node",
                "false | mount --bind -o ro ${0%/*} ${0%/*} && $0 node; true",
                "false | mount -t tmpfs none /sys/fs/cgroup && echo 536870912 >/sys/fs/cgroup/memory.max && $0 node; true"
            })
    void nothingRunsBesideAFirstProcessOrWithoutAWritableFolderOrMemory(boolean expected, String script)
            throws Exception {
        Path container = folder.resolve("container");
        script("container", "exec unshare --map-root-user --pid --fork --mount-proc sh -c \"$@\"");
        assumeTrue(run(container, Map.of(), "true").status() == 0, "there are no user namespaces");
        Map<String, String> environment = new HashMap<>(java("25.0.1"));
        environment.put("LIST_SHELLS", "yes");
        Files.createFile(folder.resolve("hold"));

        String output =
                run(container, environment, script, installation().toString()).output();

        assertThat(output).contains("Main node");
        assertThat(output.contains("shell: weir")).as(output).isEqualTo(expected);
    }

    @Test
    void printsTheVersionWithoutJava() throws Exception {
        script("weir-test/lib/weir-node-1.2.3.jar", "");
        script("jdk/bin/java", "echo called; exit 1");
        Path link = Files.createSymbolicLink(folder.resolve("link"), distribution());
        assertThat(run(link, Map.of("JAVA_HOME", folder.resolve("jdk").toString()), "--version"))
                .isEqualTo(new Outcome(0, "weir 1.2.3\n"));
    }

    @Test
    void clientCommandsStartOneJvmWithTheSameArchiveInEveryLocale() throws Exception {
        assertThat(run(distribution(), Map.of(), "status").status())
                .as("without jars")
                .isEqualTo(2);
        Path launcher = installation();
        Map<String, String> environment = new HashMap<>(java("25.0.1"));
        environment.putAll(Map.of("LC_ALL", "C", "TZ", "UTC"));
        assertThat(run(launcher, environment, "status", "--help").output()).doesNotContain("SharedArchiveFile");
        awaitBackground();

        environment.putAll(Map.of("LC_ALL", "C.UTF-8", "TZ", "JST-9"));
        assertThat(run(launcher, environment, "cert", "list").output())
                .contains("-XX:SharedArchiveFile=" + jvmFolder() + "/cli-25-", "io.weir.cli.Cli cert list")
                .doesNotContain("weir-node");
        assertThat(Files.readAllLines(folder.resolve("calls"))).hasSize(3);
        assertThat(run(launcher, environment, "cert", "local").output()).contains("Main cert local");
        script("weir-test/lib/weir-cli-1.jar", "updated");
        assertThat(run(launcher, environment, "status").output()).doesNotContain("SharedArchiveFile");
    }

    @Test
    void aNodesFlagsOpenWhatTheTestsOpen() throws IOException {
        List<String> opens = Files.readAllLines(ROOT.resolve(".mvn/test-jvm.args")).stream()
                .filter(line -> line.startsWith("--add-opens"))
                .toList();
        assertThat(opens).isNotEmpty();
        assertThat(Files.readAllLines(Path.of("src/main/dist/jvm/node.args"))).containsAll(opens);
    }

    /** A folder like an unpacked archive, without the jars; its launcher. */
    private Path distribution() throws IOException {
        Path home = folder.resolve("weir-test");
        Files.createDirectories(home.resolve("lib"));
        Path launcher = home.resolve("weir");
        if (!Files.exists(launcher)) {
            Files.copy(ROOT.resolve("weir"), launcher);
        }
        return launcher;
    }

    /** A distribution with files in place of the jars and the flags; its launcher. */
    private Path installation() throws IOException {
        for (String jar :
                "weir-node weir-cli weir-protocols jackson-core jackson-databind jackson-annotations jackson-dataformat-csv snakeyaml config commons-cli"
                        .split(" ")) {
            script("weir-test/lib/" + jar + "-1.jar", "");
        }
        script("weir-test/jvm/node.args", "");
        script("weir-test/jvm/cli.args", "");
        return distribution();
    }

    /**
     * The environment for a Java that prints its arguments. A trial run waits while the file {@code hold} exists, and fails if
     * {@code broken} exists.
     */
    private Map<String, String> java(String version) throws IOException {
        Path home = folder.resolve("jdk-" + version);
        if (!Files.exists(home)) {
            script("jdk-" + version + "/release", "JAVA_VERSION=\"" + version + "\"");
            script("jdk-" + version + "/bin/java", """
                    cd "${0%/jdk-*}"
                    echo >>calls
                    case $1 in
                    -XX:AOTCacheOutput=*)
                        echo part >"${1#*=}"
                        echo "${1%%=*} nice=$(nice) notify=$NOTIFY_SOCKET options=$JAVA_TOOL_OPTIONS" >>trials
                        while [ -f hold ]; do sleep 0.02; done
                        if [ -f broken ]; then echo disk full; exit 1; fi
                        ;;
                    *)
                        echo "$@"
                        [ -z "$LIST_SHELLS" ] || sed 's/^/shell: /' /proc/[0-9]*/comm
                        ;;
                    esac
                    """);
        }
        return Map.of("JAVA_HOME", home.toString());
    }

    private Path jvmFolder() {
        return folder.resolve("weir-test/jvm");
    }

    /** The files that the launcher has added to {@code jvm/}. */
    private List<String> made() throws IOException {
        try (Stream<Path> files = Files.list(jvmFolder())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(".args"))
                    .sorted()
                    .toList();
        }
    }

    private List<String> trials() throws IOException {
        return Files.readAllLines(folder.resolve("trials"));
    }

    private void awaitTrial() {
        Await.until(() -> "a trial run", () -> folder.resolve("trials").toFile().length() > 0);
    }

    /** The launcher starts its background process before it ends, so afterwards nothing else can happen. */
    private void awaitBackground() {
        Await.until(
                () -> "the end of " + processesIn(folder),
                () -> processesIn(folder).isEmpty());
    }

    private static List<ProcessHandle> processesIn(Path path) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(path.toString()))
                .toList();
    }

    @AfterEach
    void endBackground() throws IOException {
        Files.deleteIfExists(folder.resolve("hold"));
        awaitBackground();
    }

    private void script(String name, String body) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Outcome run(Path launcher, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        String[] command = new String[arguments.length + 2];
        command[0] = "/bin/sh";
        command[1] = launcher.toString();
        System.arraycopy(arguments, 0, command, 2, arguments.length);
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", USUAL_JAVA.toString());
        builder.environment().remove("WEIR_JAVA_OPTS");
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(Await.SECONDS, TimeUnit.SECONDS)).isTrue();
        return new Outcome(process.exitValue(), Files.readString(output));
    }
}
