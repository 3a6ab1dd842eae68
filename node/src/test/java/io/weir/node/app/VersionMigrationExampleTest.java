package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.ExampleBackend;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.Tour;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code examples/version-migration} does what its README says. */
@Tag("process")
class VersionMigrationExampleTest {
    private static final Path FOLDER = Repository.path("examples/version-migration");
    private static final String CHECK = "./weir check ";
    private static ExampleBackend backend;
    private static TestGateway gateway;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws IOException {
        backend = new ExampleBackend(FOLDER.resolve("Backend.java").toString(), "0");
        String document = Files.readString(FOLDER.resolve("weir.yaml"));
        gateway = TestGateway.start(
                document.replace("127.0.0.1:8080", "127.0.0.1:0").replace(":9501", ":" + backend.port()));
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
        backend.close();
    }

    @Test
    void everyCommandOfTheReadmeAnswersAsItSays() throws IOException, InterruptedException {
        String address = "127.0.0.1:" + gateway.address("public").getPort();
        for (Tour.Step step : Tour.of(Files.readString(FOLDER.resolve("README.md")))) {
            String command = step.command();
            String response = command.startsWith(CHECK)
                    ? check(command.substring(CHECK.length()))
                    : run(command.replace("localhost:8080", address));
            assertThat(step.isKeptBy(response))
                    .as("$ %s%n%s%nbut the README says%n%s", command, response, step.expected())
                    .isTrue();
        }
    }

    /** What {@code weir check} prints, without starting it. */
    private static String check(String file) throws IOException {
        String text = Files.readString(Repository.path(file));
        return String.join("\n", ConfigChecker.lines(ConfigReader.read(text, file), file)) + "\n";
    }

    private String run(String command) throws IOException, InterruptedException {
        Path output = folder.resolve("command.out");
        Process process = new ProcessBuilder("sh", "-c", command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(Await.SECONDS, TimeUnit.SECONDS)).as(command).isTrue();
        return Files.readString(output, StandardCharsets.UTF_8);
    }
}
