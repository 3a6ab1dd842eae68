package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminServer;
import io.weir.node.testkit.Jars;
import io.weir.protocol.json.DataFormat;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code packaging/Sbom.java}, which completes and checks the bill of materials of each package. */
@Tag("process")
class SbomTest {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Jars with native code or scripts that only the tests use. */
    private static final Pattern OF_TESTS =
            Pattern.compile("(grpc-netty-shaded|selenium|jazzer|scalatest|archunit|japicmp|open-test-reporting).*");

    private record Outcome(int status, String output) {}

    private final ObjectNode mavenBom = JSON.createObjectNode();

    @TempDir
    private Path home;

    @BeforeEach
    void createDistribution() throws IOException {
        Files.createDirectory(home.resolve("lib"));
        mavenBom.putObject("metadata")
                .putObject("component")
                .put("name", "weir-node")
                .put("version", "1");
    }

    @Test
    void listsTheNativeCodeAndScriptsOfAllLibraries() throws Exception {
        List<String> natives = new ArrayList<>();
        for (String entry : CLASS_PATH.split(File.pathSeparator)) {
            String name = Path.of(entry).getFileName().toString();
            Path copy = home.resolve("lib").resolve(name);
            if (name.endsWith(".jar") && !OF_TESTS.matcher(name).matches() && !Files.exists(copy)) {
                list(Files.copy(Path.of(entry), copy));
                try (ZipFile jar = new ZipFile(entry)) {
                    jar.stream()
                            .filter(file -> file.getName().matches(".*\\.(so|dll|dylib|jnilib)"))
                            .forEach(file -> natives.add(name + "|" + file.getName()));
                }
            }
        }

        list(Jars.pack(Jars.sourceOf(AdminServer.class), home.resolve("lib/weir-core-control-0.jar")));

        assertThat(complete()).isEqualTo(new Outcome(0, ""));

        JsonNode sbom = JSON.readTree(home.resolve("sbom.cdx.json").toFile());
        assertThat(natives).isNotEmpty();
        assertThat(sbom.findValuesAsString("bom-ref")).containsAll(natives).doesNotHaveDuplicates();
        List<String> purls = sbom.findValuesAsString("purl");
        assertThat(purls).contains("pkg:github/libffi/libffi");
        for (String name :
                "boringssl apr quiche aws-lc lmdb zstd brotli slab preact htm view uplot api-reference jctools-core"
                        .split(" ")) {
            assertThat(purls).as(name).anyMatch(purl -> purl.matches("pkg:.*/" + name + "@.*\\d.*"));
        }
    }

    @Test
    void failsAndNamesEachJarThatIsMissingOrHasUnknownContent() throws Exception {
        jar("unlisted-1.jar", "A.class", "");
        list(jar("plain-1.jar", "A.class", ""));
        list(jar("library-1.jar", "linux/libnew.so", ""));
        list(jar("program-1.jar", "bin/tool", "\u007fELF"));
        list(jar("script-1.jar", "new.js", ""));
        list(jar("native-linux-x86_64-99.jar", "libbrotli.so", ""));
        list(jar("native-99.jar", "lmdb.so", "no version"));

        Outcome outcome = complete();

        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.output())
                .contains(
                        "lib/unlisted-1.jar: no component",
                        "lib/library-1.jar: contains linux/libnew.so",
                        "lib/program-1.jar: contains bin/tool",
                        "lib/script-1.jar: contains new.js",
                        "lib/native-linux-x86_64-99.jar: contains libbrotli.so",
                        "lib/native-99.jar: the version of lmdb")
                .doesNotContain("plain-1.jar");
        assertThat(home.resolve("sbom.cdx.json")).doesNotExist();
    }

    @Test
    void failsIfAListedJarIsNotInTheDistribution() throws Exception {
        Path jar = jar("gone-1.jar", "A.class", "");
        list(jar);
        Files.delete(jar);

        Outcome outcome = complete();

        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.output()).contains("gone-1.jar: is listed, but is not in lib/");
    }

    private Path jar(String name, String entry, String content) throws IOException {
        Path jar = home.resolve("lib").resolve(name);
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.setComment(name); // for a hash of its own
            out.putNextEntry(new ZipEntry(entry));
            out.write(content.getBytes(StandardCharsets.UTF_8));
        }
        return jar;
    }

    /** Adds a component as Maven's plugin does. */
    private void list(Path jar) throws IOException, NoSuchAlgorithmException {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
        mavenBom.withArrayProperty("components")
                .addObject()
                .put("bom-ref", jar.getFileName().toString())
                .put("name", jar.getFileName().toString().replaceFirst("-\\d.*", ""))
                .putArray("hashes")
                .addObject()
                .put("content", HexFormat.of().formatHex(hash));
    }

    private Outcome complete() throws IOException, InterruptedException {
        Path input = Files.writeString(home.resolve("maven-bom.json"), mavenBom.toString());
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "../packaging/Sbom.java",
                input.toString(),
                home.toString());
        builder.environment().put("CLASSPATH", CLASS_PATH);
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }
}
