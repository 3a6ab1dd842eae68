package io.weir.importers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

/** The order of rules and settings is that of nginx's module 1.0.3 with libmodsecurity 3.0.9. */
class ImportFirewallTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void writeRules() throws IOException {
        Files.createDirectory(folder.resolve("sec"));
        Files.writeString(
                folder.resolve("sec/main.conf"),
                "SecRuleEngine DetectionOnly\nInclude \"base*.conf\"\nInclude main.conf");
        Files.writeString(
                folder.resolve("sec/base.conf"), "SecRuleEngine On\nSecRequestBodyLimit 2048\n# SecRuleEngine Off");
    }

    private Conversion convert(String location) throws IOException {
        String source =
                "http { modsecurity_rules_file /etc/nginx/sec/main.conf; server { listen 8080; modsecurity on; location / { "
                        + location
                        + " proxy_pass http://127.0.0.1:9001; } location @next { modsecurity_rules 'SecMarker n'; return 204; } } }";
        return Conversion.of(
                Conversion.Format.NGINX, Files.writeString(folder.resolve("nginx.conf"), source), ImportOptions.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    modsecurity_transaction_id $request_id; | {rules:[MAIN],mode:block,max-body:2KiB}
                    return 204; | {rules:[MAIN],mode:block,max-body:2KiB}
                    error_page 418 = @next; return 418; | {rules:[SecMarker n,MAIN],mode:block,max-body:2KiB}
                    modsecurity off; | ``
                    modsecurity_rules 'SecRuleEngine Off'; | ``
                    modsecurity_rules 'SecRuleEngine DetectionOnly'; | {rules:[SecRuleEngine DetectionOnly,MAIN],mode:detect,max-body:2KiB}
                    modsecurity_rules 'SecDebugLog /tmp/x\\nSecRequestBodyAccess Off'; | {rules:[SecRequestBodyAccess Off,MAIN],mode:block,max-body:0B}
                    modsecurity_rules 'SecRequestBodyLimitAction ProcessPartial'; | {rules:[SecRequestBodyLimitAction ProcessPartial,MAIN],mode:block,max-body:2KiB,oversize:partial}
                    modsecurity_rules 'SecAction "id:1,phase:3,msg:SecRuleEngine Off"'; | {rules:[SecAction id:1,phase:3,msg:SecRuleEngine Off,MAIN],mode:block,max-body:2KiB,responses:true,max-response-body:0B}
                    modsecurity_rules 'Include /etc/nginx/absent'; | {rules:[file:/etc/nginx/absent,MAIN],mode:block,max-body:2KiB,responses:true,max-response-body:16384KiB}
                    """)
    void rulesAddUpAndInnerSettingsWin(String location, String expected) throws IOException {
        Conversion result = convert(location);
        JsonNode config = DataFormat.JSON.mapper().valueToTree(new Yaml().load(result.yaml()));
        assertThat(config.findPath("waf").toString().replaceAll("[\"\\\\]", ""))
                .isEqualTo(expected.replace("MAIN", "file:/etc/nginx/sec/main.conf"));
        assertThat(config.at("/routes/0/policies").toString().contains("waf")).isEqualTo(!expected.isEmpty());
        assertThat(result.report()).noneMatch(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE);
    }

    @Test
    void reportsThatAnExemptionDoesNotLiftTheLimitForBodies() throws IOException {
        assertThat(convert("modsecurity_rules 'SecAction \"id:1,ctl:ruleEngine=Off\"';")
                        .report()
                        .toString())
                .contains("max-body also applies");
        assertThat(convert("").report().toString()).doesNotContain("max-body also applies");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "modsecurity_rules_remote secret-key https://rules.test/;",
                "modsecurity_rules 'SecRule ARGS \"@pmFromFile words\" \"id:1,deny\"';",
                "modsecurity_rules 'SecRuleEngine DetectionOnly\nSecAction \"id:1,ctl:ruleEngine=On\"';"
            })
    void rulesThatCannotBeConvertedCloseTheRoute(String location) throws IOException {
        Conversion result = convert(location);
        assertThat(result.yaml()).contains("status: 501").doesNotContain("to: ");
        assertThat(result.report()).anyMatch(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE);
        assertThat(result.toString()).doesNotContain("secret-key");
    }
}
