package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code scripts/stale.sh}, on the real POMs of three modules. The cache uses the API, and its tests also use authentication. */
class StaleOutputTest {
    private static final List<String> MODULES = List.of("policy-api", "features/auth", "features/cache");
    private static final List<String> GOALS = List.of("compile", "testCompile");

    @TempDir
    private Path checkout;

    private long seconds;

    @BeforeEach
    void build() throws IOException {
        for (String module : MODULES) {
            Files.writeString(create(module + "/pom.xml"), Files.readString(Repository.path(module + "/pom.xml")));
            for (String goal : GOALS) {
                compile(module, goal);
            }
        }
        Files.copy(Repository.path("features/pom.xml"), checkout.resolve("features/pom.xml"));
    }

    @ParameterizedTest
    @CsvSource({
        "features/cache, testCompile, ''",
        "features/cache, compile, features/cache testCompile",
        "features/auth, testCompile, features/cache testCompile",
        "features/auth, compile, features/auth testCompile; features/cache testCompile",
        "policy-api, compile, policy-api testCompile; features/auth compile; features/auth testCompile;"
                + " features/cache compile; features/cache testCompile"
    })
    void classesGoIfWhatTheyUseWasCompiledAfterThem(String module, String goal, String expected) throws IOException {
        compile(module, goal);
        discard();

        Stream<String> gone = MODULES.stream()
                .flatMap(each -> GOALS.stream()
                        .filter(made -> !Files.exists(checkout.resolve(classFile(each, made))))
                        .map(made -> each + " " + made));
        assertThat(String.join("; ", gone.toList())).isEqualTo(expected);
    }

    @Test
    void aDeletedResourceLeavesTheClassPathAndTheJar() throws IOException {
        create("policy-api/src/main/resources/a b/kept.txt");
        Path kept = create("policy-api/target/classes/a b/kept.txt");
        Path jar = create("policy-api/target/weir-policy-api.jar");
        discard();
        assertThat(jar).exists();

        List<Path> deleted = List.of(
                create("policy-api/target/classes/deleted.txt"),
                create("policy-api/target/lint/classes/deleted.txt"),
                create("policy-api/target/test-classes/a b/kept.txt"));
        discard();
        assertThat(deleted).noneMatch(Files::exists);
        assertThat(jar).doesNotExist();
        assertThat(kept).exists();
    }

    private void compile(String module, String goal) throws IOException {
        create(classFile(module, goal));
        Files.setLastModifiedTime(
                create("%s/target/maven-status/maven-compiler-plugin/%2$s/default-%2$s/createdFiles.lst"
                        .formatted(module, goal)),
                FileTime.fromMillis(++seconds * 1000));
    }

    private static String classFile(String module, String goal) {
        return module + (goal.equals("compile") ? "/target/classes/A.class" : "/target/test-classes/ATest.class");
    }

    private Path create(String name) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "");
    }

    private void discard() throws IOException {
        String script = Repository.path("scripts/stale.sh").toAbsolutePath().toString();
        Process shell = new ProcessBuilder("sh", "-euc", ". \"$0\"; discard_stale_output", script)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
        assertThat(shell.onExit().join().exitValue()).isZero();
    }
}
