package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the .deb below a folder, starts it as its unit does with the Java modules of the image, and removes it. */
@Tag("process")
class ProcessPackageTest {
    @TempDir
    private Path folder;

    @Test
    void installsStartsNotifiesAndIsRemoved() throws Exception {
        run("sh", "../packaging/build.sh", distribution().toString(), "1.2.3", folder.toString());
        assertThat(run(
                        "rpm",
                        "--dbpath",
                        folder + "/db",
                        "-qp",
                        "--list",
                        "--scripts",
                        folder + "/weir-1.2.3-1.noarch.rpm"))
                .contains(
                        "/usr/lib/systemd/system/weir.service",
                        "/usr/lib/weir/sbom.cdx.json",
                        "/etc/weir/node.conf",
                        "useradd");
        Path root = folder.resolve("root");
        Files.createDirectories(root.resolve("var/lib/dpkg"));
        Files.createDirectories(root.resolve("etc"));
        Files.createFile(root.resolve("etc/passwd"));
        Files.createFile(root.resolve("etc/group"));

        dpkg(root, "--install", folder + "/weir_1.2.3_all.deb");
        assertThat(root.resolve("etc/passwd")).content().startsWith("weir:");
        assertThat(root.resolve("usr/lib/weir/sbom.cdx.json")).exists();
        startAndStop(root);

        dpkg(root, "--purge", "weir");
        assertThat(root.resolve("usr/lib/weir")).doesNotExist();
        assertThat(root.resolve("etc/weir")).doesNotExist();
        assertThat(root.resolve("var/lib/weir/admin-token")).exists();
    }

    @Test
    void packagesDependOnlyOnTheContentOfTheDistribution() throws Exception {
        Path first = distribution();
        Path second = folder.resolve("elsewhere");
        String build = "../packaging/build.sh $0 1.2.3 $0.out";
        run("sh", "-c", "umask 022; TZ=UTC " + build, first.toString());
        run(
                "sh",
                "-c",
                "umask 077; cp -R $1 $0; mkdir $0/jvm/node.tmp.1; echo x >$0/jvm/node-17-1-1.jsa;"
                        + " find $0 -exec touch -d 2001-02-03 {} +; TZ=JST-9 " + build,
                second.toString(),
                first.toString());

        assertThat(Path.of(second + ".out/SHA256SUMS")).hasSameTextualContentAs(Path.of(first + ".out/SHA256SUMS"));
        assertThat(run("sh", "-c", "cd $0.out && sha256sum -c SHA256SUMS", second.toString())
                        .lines())
                .containsExactly(
                        "weir-1.2.3.tar.gz: OK",
                        "weir-1.2.3-1.noarch.rpm: OK",
                        "weir_1.2.3_all.deb: OK",
                        "weir-1.2.3.cdx.json: OK");
        assertThat(run("tar", "tzf", second + ".out/weir-1.2.3.tar.gz").lines())
                .contains(
                        "weir-1.2.3/weir",
                        "weir-1.2.3/sbom.cdx.json",
                        "weir-1.2.3/jvm/node.args",
                        "weir-1.2.3/monitoring/grafana/overview.json",
                        "weir-1.2.3/monitoring/prometheus/rules.yml");
        // Two builds within a second would hide the time of the build.
        assertThat(run(
                        "rpm",
                        "--dbpath",
                        folder + "/db",
                        "-qp",
                        "--qf",
                        "%{BUILDHOST} %{BUILDTIME}",
                        first + ".out/weir-1.2.3-1.noarch.rpm"))
                .endsWith("weir " + Instant.parse("2026-11-01T00:00:00Z").getEpochSecond());
    }

    @Test
    void leavesOutThePackagesWhoseToolsAreMissing() throws Exception {
        String withoutTools = "mkdir $1/bin; ln -s /usr/bin/* $1/bin; rm $1/bin/rpmbuild $1/bin/dpkg-deb;"
                + " PATH=$1/bin ../packaging/build.sh $0 1.2.3 $1/out 2>&1; cut -c 67- $1/out/SHA256SUMS";

        assertThat(run("sh", "-ec", withoutTools, distribution().toString(), folder.toString())
                        .lines())
                .containsExactly(
                        "weir: weir-1.2.3-1.noarch.rpm is left out, because rpmbuild is not installed",
                        "weir: weir_1.2.3_all.deb is left out, because dpkg-deb is not installed",
                        "weir-1.2.3.tar.gz",
                        "weir-1.2.3.cdx.json");
    }

    private void startAndStop(Path root) throws Exception {
        List<Integer> ports = Ports.lasting(2);
        replace(root.resolve("etc/weir/node.conf"), "\"/", "\"" + root + "/");
        replace(root.resolve("etc/weir/weir.yaml"), "8080", ports.get(0).toString());
        String command = Files.readAllLines(root.resolve("usr/lib/systemd/system/weir.service")).stream()
                .filter(line -> line.startsWith("ExecStart="))
                .findFirst()
                .orElseThrow()
                .replace("ExecStart=", " ")
                .replace(" /", " " + root + "/")
                .strip();
        Path log = folder.resolve("node.log");
        ProcessBuilder unit =
                new ProcessBuilder(command.split(" ")).redirectErrorStream(true).redirectOutput(log.toFile());
        unit.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "NOTIFY_SOCKET",
                        folder + "/notify",
                        "WEIR_ADMIN_PORT",
                        ports.get(1).toString(),
                        "WEIR_JAVA_OPTS",
                        // Classes in folders cannot be archived.
                        "-Xshare:off -XX:TieredStopAtLevel=1 --limit-modules "
                                + String.join(",", Files.readAllLines(Repository.path("docker/java-modules")))));
        Epoll.ensureAvailability();
        Socket systemd = Socket.newSocketDomainDgram();
        systemd.bind(new DomainSocketAddress(folder + "/notify"));
        Process node = unit.start();
        try {

            Await.until(
                    () -> "READY=1 after " + output(log),
                    () -> !node.isAlive() || receive(systemd).equals("READY=1\nSTATUS=ready"));
            assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
            try (WireClient client =
                    new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(0)))) {
                assertThat(client.get("/").body()).isEqualTo("Weir is running.\n");
            }
            node.destroy();
            assertThat(node.onExit().get(Await.SECONDS, TimeUnit.SECONDS).exitValue())
                    .isZero();
        } finally {
            node.destroyForcibly();
            systemd.close();
        }
    }

    private static String output(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static String receive(Socket socket) {
        ByteBuffer message = ByteBuffer.allocateDirect(4096);
        try {
            return StandardCharsets.UTF_8
                    .decode(message.limit(socket.read(message, 0, message.capacity())))
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Tests run before the jars are built, so its one jar refers to the classes under test. */
    private Path distribution() throws Exception {
        Path home = folder.resolve("distribution");
        Files.createDirectories(home.resolve("lib"));
        run("cp", "-R", "../weir", "src/main/dist/jvm", home.toString());
        Files.writeString(home.resolve("sbom.cdx.json"), "{}");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes()
                .putValue(
                        "Class-Path",
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(home.resolve("lib/weir.jar")), manifest).close();
        return home;
    }

    private static void replace(Path file, String text, String with) throws IOException {
        Files.writeString(file, Files.readString(file).replace(text, with));
    }

    private void dpkg(Path root, String action, String what) throws Exception {
        run(
                "dpkg",
                "--root=" + root,
                "--log=" + folder + "/dpkg.log",
                "--force-depends,not-root,script-chrootless",
                action,
                what);
    }

    private static String run(String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
