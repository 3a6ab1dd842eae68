package io.weir.node.waf;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.SecLang;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WafReaderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            rules: [] | is empty
            rules: [core-ruleset] | not a directive
            rules: ['Include other.conf'] | not a directive
            rules: ['SecRuleEngine On include "/etc/other"'] | has include
            rules: ['SecRuleEngine On SecDebugLog out'] | has SecDebugLog
            rules: ['SecRule ARGS "!@PMF words" "id:1"'] | has @PMF
            rules: ['SecRule ARGS "@inspectFile run" "id:1"'] | has @inspectFile
            rules: ["SecAction id:1,ex\\\\\\nec:run.lua"] | has exec
            rules: ['SecAction "id:1,setenv:A=b"'] | has setenv
            exclude: [{}] | excludes nothing
            exclude: [{ rules: [9-1] }] | a rule id
            exclude: [{ tags: ['a" Include "b'] }] | a tag
            exclude: [{ targets: ["ARGS:a\\nb"] }] | a variable
            exclude: [{ targets: ['ARGS:/(a b/'] }] | a valid pattern
            exclude: [{ targets: ['ARGS:/^p[0-9]{1,3}$/'] }] | a valid pattern without
            exclude: [{ targets: ["ARGS:/^(a\\x7cb)$/"] }] | a valid pattern without
            exclude: [{ rules: [1], path: /a/*/b }] | a path such as
            exclude: [{ rules: [1], routes: [shop] }] | no route "shop" has this policy
            rules: [SecRuleEngine On], rule-set-folder: 'file:crs' | has no effect
            methods: ["GET',exec:a"] | a method
            """)
    void rejects(String fields, String message) {
        ParseResult result =
                ConfigReader.read("weir: 1\npolicies: [{ name: w, waf: { " + fields + " } }]", "test.yaml");
        assertThat(String.join("\n", ConfigChecker.lines(result, "test.yaml"))).contains(message);
    }

    @Test
    void commentsAndPlainWordsMayBeInline() {
        assertThat(SecLang.notInline(
                        "# Include /etc/a\nSecRule ARGS \"@rx exec\" \\\n \"id:1,deny,msg:'must not include code'\""))
                .isEmpty();
    }
}
