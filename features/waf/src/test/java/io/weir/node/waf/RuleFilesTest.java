package io.weir.node.waf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.PartFiles;
import io.weir.policy.api.ConfigFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleFilesTest {
    private final Map<List<?>, Object> kept = new HashMap<>();
    private final RuleFiles.Cache cache = new RuleFiles.Cache() {
        @Override
        public <T> T compiled(String name, Class<T> type, List<?> content, Supplier<T> compile) {
            return type.cast(kept.computeIfAbsent(List.of(type, content), _ -> compile.get()));
        }
    };

    @Test
    void rulesAreParsedAgainOnlyIfOneOfTheirFilesChanges(@TempDir Path folder) throws IOException {
        WafPolicy policy = WafModule.policies(ConfigReader.read(
                                "weir: 1\npolicies: [{ name: w, waf: { rules: ['file:main.conf'] } }]", "test.yaml")
                        .orThrow())
                .getFirst();
        ConfigFiles files = new ConfigFiles(folder);
        Files.writeString(folder.resolve("words.txt"), "one");
        Files.writeString(
                folder.resolve("main.conf"),
                "SecRule ARGS \"@pmFromFile words.txt\" \"id:1,deny\"\nIncludeOptional more-*.conf\n");
        RuleSet before = new RuleFiles(files, cache).of(policy);
        assertThat(before.parts()).anyMatch(part -> part.text().contains("ARGS \"@pmFromFile lists/0\" \"id:1,"));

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
                .getFirst();
        List<RuleSet.Part> parts =
                new RuleFiles(new ConfigFiles(folder)).of(policy).parts();

        assertThat(parts)
                .map(RuleSet.Part::name)
                .containsSubsequence(names.stream()
                        .map(name -> folder.resolve(name).toString())
                        .toList());
        assertThat(parts.getFirst().text()).contains("allowed_methods=GET HEAD POST PUT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void rulesAndTheirListsMayHaveAByteOrderMarkAndWindowsLineEnds(String charset, @TempDir Path folder)
            throws IOException {
        WafPolicy policy = WafModule.policies(ConfigReader.read(
                                "weir: 1\npolicies: [{ name: w, waf: { rules: ['file:main.conf'] } }]", "test.yaml")
                        .orThrow())
                .getFirst();
        Map<String, String> texts = Map.of(
                "words.txt",
                "one\nzw\u00f6lf\n",
                "main.conf",
                "SecRule ARGS \"@pmFromFile words.txt\" \"id:1,deny\"\n");
        for (Map.Entry<String, String> file : texts.entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        RuleSet plain = new RuleFiles(new ConfigFiles(folder)).of(policy);

        for (Map.Entry<String, String> file : texts.entrySet()) {
            Files.writeString(
                    folder.resolve(file.getKey()),
                    "\ufeff" + file.getValue().replace("\n", "\r\n"),
                    Charset.forName(charset));
        }
        assertThat(new RuleFiles(new ConfigFiles(folder)).of(policy)).isEqualTo(plain);
    }

    private static RuleSet bundled(Path folder, String rules) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("waf")).resolve("main.conf"), rules);
        Files.writeString(folder.resolve("waf/words.txt"), "one");
        Files.writeString(
                folder.resolve("waf/more.inc"), "SecRule ARGS \"@pmFromFile words.txt\" \\\n  \"id:2,deny\"\n");
        Files.writeString(folder.resolve("waf/evil.inc"), "SecAuditLog /tmp/x\n");
        Files.writeString(folder.resolve("beside.conf"), "SecRule ARGS a \"id:3,deny\"\n");
        Path main = Files.writeString(
                folder.resolve("weir.yaml"), "weir: 1\npolicies: [{ name: w, waf: { rules: ['bundle:waf/*.conf'] } }]");
        GatewayConfig config = PartFiles.read(List.of(main), (text, _) -> text)
                .parse(ConfigReader::read)
                .orThrow();
        return new RuleFiles(new ConfigFiles(folder))
                .of(WafModule.policies(config).getFirst());
    }

    @Test
    void bundledRulesUseTheFilesOfTheirFolder(@TempDir Path folder) throws IOException {
        assertThat(bundled(folder, "Include more.inc\n").parts())
                .anyMatch(part -> part.text().contains("\"@pmFromFile lists/0\""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Include ../beside.conf",
                "Include /etc/hostname",
                "IncludeOptional ../*.conf",
                "Include evil.inc",
                "SecRuleScript words.txt \"id:1\"",
                "SecRule ARGS \"@pmFromFile ../beside.conf\" \"id:1\"",
                "SecRule ARGS \"@pmFromFile words.txt /etc/hostname\" \"id:1\"",
                "SecRule ARGS \"@pmFrom\\\nFile /etc/hostname\" \"id:1\"",
                "SecRule ARGS \"@pmFromFile https://localhost/x\" \"id:1\"",
                "SecRule FILES \"@inspectFile words.txt\" \"id:1\"",
                "SecRule ARGS a \"id:1,exec:words.txt\"",
                "SecUnicodeMapFile words.txt 20127",
                "SecRule ARGS \"@pmFromFile evil.inc\" \"id:1,pass\" Include lists/0"
            })
    void bundledRulesReachNothingElse(String rules, @TempDir Path folder) {
        assertThatThrownBy(() -> bundled(folder, rules + "\n"))
                .isInstanceOf(RulesException.class)
                .hasMessageMatching("(?s).*waf/(main.conf|evil.inc).*");
    }
}
