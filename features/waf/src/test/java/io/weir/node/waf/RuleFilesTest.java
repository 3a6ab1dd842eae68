package io.weir.node.waf;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.policy.api.ConfigFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuleFilesTest {
    private final Map<List<?>, Object> kept = new HashMap<>();
    private final RuleFiles.Cache cache = new RuleFiles.Cache() {
        @Override
        public <T> T compiled(String name, Class<T> type, List<?> content, Supplier<T> compile) {
            return type.cast(kept.computeIfAbsent(List.of(type, content), any -> compile.get()));
        }
    };

    @Test
    void rulesAreParsedAgainOnlyIfOneOfTheirFilesChanges(@TempDir Path folder) throws IOException {
        WafPolicy policy = WafModule.policies(ConfigReader.read(
                                "weir: 1\npolicies: [{ name: w, waf: { rules: ['file:main.conf'] } }]", "test.yaml")
                        .orThrow())
                .get(0);
        ConfigFiles files = new ConfigFiles(folder);
        Files.writeString(folder.resolve("words.txt"), "one");
        Files.writeString(
                folder.resolve("main.conf"),
                "SecRule ARGS \"@pmFromFile words.txt\" \"id:1,deny\"\nIncludeOptional more-*.conf\n");
        RuleSet before = new RuleFiles(files, cache).of(policy);
        assertThat(before.parts()).anyMatch(part -> part.text().contains("ARGS \"@pmFromFile data-0\" \"id:1,"));

        for (String file : List.of("words.txt", "more-1.conf", "more-1.conf", "main.conf")) {
            int compiled = kept.size();
            assertThat(new RuleFiles(files, cache).of(policy)).isEqualTo(before);
            assertThat(kept).hasSize(compiled);

            Files.writeString(folder.resolve(file), "SecRule ARGS a \"id:" + (10 + compiled) + ",deny\"\n");
            RuleSet after = new RuleFiles(files, cache).of(policy);
            assertThat(after)
                    .as(file)
                    .isEqualTo(new RuleFiles(files).of(policy))
                    .isNotEqualTo(before);
            before = after;
        }
    }

    @Test
    void aReleaseOfTheCoreRuleSetIsLoadedWithItsPluginsAndTheDefaultsForApis(@TempDir Path folder) throws IOException {
        List<String> names = List.of(
                "crs-setup.conf.example",
                "plugins/a-config.conf",
                "plugins/a-before.conf",
                "rules/901.conf",
                "plugins/a-after.conf");
        for (String name : names) {
            Files.createDirectories(folder.resolve(name).resolveSibling(""));
            Files.writeString(folder.resolve(name), "SecComponentSignature \"OWASP_CRS/4\"\n");
        }
        WafPolicy policy = WafModule.policies(ConfigReader.read(
                                "weir: 1\npolicies: [{ name: w, waf: { rule-set-folder: 'file:" + folder + "' } }]",
                                "test.yaml")
                        .orThrow())
                .get(0);
        List<RuleSet.Part> parts =
                new RuleFiles(new ConfigFiles(folder)).of(policy).parts();

        assertThat(parts)
                .map(RuleSet.Part::name)
                .containsSubsequence(names.stream()
                        .map(name -> folder.resolve(name).toString())
                        .toList());
        assertThat(parts.get(0).text()).contains("allowed_methods=GET HEAD POST PUT");
    }
}
