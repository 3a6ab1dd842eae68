package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Repository;
import io.weir.policy.api.testkit.Scale;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DocumentFuzzTest {
    @Test
    void whateverIsDoneToADocumentItIsReadOrItsMistakesAreTold() throws Exception {
        String example = Files.readString(Repository.path("examples/weir.yaml"));
        String json = ConfigText.json(example, ConfigText.Secrets.SHOWN);
        for (long seed = 0; seed < Scale.of(500, 10_000); seed++) {
            Random random = new Random(seed);
            boolean yaml = random.nextBoolean();
            String text = MutatedText.of(yaml ? example : json, random);

            ParseResult result = ConfigReader.read(text, yaml ? "fuzz.yaml" : "fuzz.json");

            assertThat(result.document().isPresent())
                    .as("seed " + seed)
                    .isEqualTo(result.mistakes().isEmpty());
            if (result.document().isPresent()) {
                for (String copy : List.of(
                        ConfigText.json(text, ConfigText.Secrets.SHOWN),
                        ConfigText.yaml(text, ConfigText.Secrets.SHOWN))) {
                    assertThat(ConfigReader.read(copy, "copy").document())
                            .as("seed " + seed + "\n" + text + "\n---\n" + copy)
                            .isEqualTo(result.document());
                }
            }
        }
    }
}
