package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tests that {@code ./weir test --fast} runs after a change in a module. */
class FastSelectionTest {
    @ParameterizedTest
    @CsvSource({
        "core/proxy, TimeoutsTest",
        "features/limits, GroupLogSimulationTest",
        "core/cluster, LifeSimulationTest",
        "core/log, LogStoriesTest",
        "importers, ImportTest",
        "kubernetes, TranslationTest",
        "cluster-config, AccessTest"
    })
    void includeThoseThatProtectIt(String module, String test) throws IOException {
        Process shell = new ProcessBuilder("sh", "-euc", ". scripts/test.sh; protecting_tests $0", module)
                .directory(Repository.path("").toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("/" + test + ".java")
                .doesNotContain("EndToEndTest", "/src/main/");
    }
}
