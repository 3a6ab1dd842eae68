package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files as editors save them, and text as it is pasted. */
class SavedFilesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'  - { name: a, endpoints: [\u201ca:1\u201d] }' | t:3:28: has a typographic quote (U+201C)",
                "'  - { name:\u00a0a, endpoints: [a:1] }' | t:3:12: has a no-break space (U+00A0)",
                "'\u00a0 - { name: a, endpoints: [a:1] }' | t:3:1: has a no-break space"
            })
    void aPastedCharacterIsNamed(String line, String expected) {
        assertThat(ConfigReader.read("weir: 1\nupstreams:\n" + line + "\n", "t").mistakes())
                .anySatisfy(mistake -> assertThat(mistake.toString()).startsWith(expected));
    }

    @Test
    void quotedTextAndCommentsMayHaveThem() {
        assertThat(Mistakes.pasted("t", "body: \"\u201ca\u00a0b\u201d\" # \u00a0\nbody: it\u2019s", _ -> true))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'# a\u0080b', t:2:4: has the character U+0080",
        "'a: \"\\UFFFFFFFF\"', t:2:7: has an escape that is no character",
        "---, t:2:1: has a second YAML document"
    })
    void whatYamlDoesNotAllowIsNamedWithItsPlace(String line, String expected) {
        assertThat(ConfigReader.read("weir: 1\r\n" + line + "\r\n", "t").mistakes())
                .anySatisfy(mistake -> assertThat(mistake.toString()).startsWith(expected));
    }

    @Test
    void aNextLineCharacterSurvivesTheConversionToYaml() {
        String json = "{\"routes\":[{\"respond\":{\"body\":\"a\u0085b\\nc\"}}]}";
        String yaml = ConfigText.yaml(json, ConfigText.Secrets.SHOWN);
        assertThat(ConfigText.json(yaml, ConfigText.Secrets.SHOWN)).isEqualTo(json);
    }
}
