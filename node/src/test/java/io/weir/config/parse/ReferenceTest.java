package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.testkit.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference pages have every field, and their settings are valid. Their YAML is checked by DocumentationTest. */
class ReferenceTest {
    private static final Path SETTINGS = Repository.path("docs/node-settings.md");

    @TempDir
    Path folder;

    @Test
    void everyFieldHasARowOnItsPage() throws Exception {
        Set<String> fields = KnownFields.all();

        assertThat(fields)
                .contains(
                        "upstreams[].health.active.path",
                        "policies[].rate-limit.key",
                        "policies[].authenticate.any-of[].jwt.issuer");
        List<String> missing = new ArrayList<>();
        for (String field : fields) {
            // The name of a policy is on the page of all policies.
            if (!field.equals("policies[].name") && !ReferencePages.hasRow(field)) {
                missing.add(field);
            }
        }
        assertThat(missing).as("fields without a row in docs/").isEmpty();
    }

    @Test
    void settingsInTheReferenceAreValid() throws Exception {
        List<String> examples = ReferencePages.blocks(SETTINGS, "hocon");

        assertThat(examples).isNotEmpty();
        for (String settings : examples) {
            Path file = Files.writeString(folder.resolve("node.conf"), settings);
            assertThat(NodeSettingsReader.read(new SettingSources(Optional.of(file), List.of(), Map.of(), "box"))
                            .name())
                    .isEqualTo("gateway-1");
        }
    }

    @Test
    void everySettingInTheReferenceIsKnown() throws Exception {
        List<String> keys = Pattern.compile("(?m)^\\| `(weir\\.[a-z.-]+)`")
                .matcher(Files.readString(SETTINGS))
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(keys).contains("weir.kubernetes.default-certificate");
        for (String key : keys) {
            Throwable problem = catchThrowable(() -> NodeSettingsReader.read(
                    new SettingSources(Optional.empty(), List.of(key + "=x"), Map.of(), "box")));
            assertThat(String.valueOf(problem)).as(key).doesNotContain("is not a known setting");
        }
    }
}
