package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeKeysTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { <<: *a, notes: null }  | {"notes":null,"x":1,"y":1}
            { <<: *a, x: 3 }         | {"x":3,"y":1}
            { x: 3, <<: *a }         | {"x":3,"y":1}
            { <<: [*b, *a] }         | {"y":2,"x":1}
            { <<: { <<: *b, z: 1 } } | {"z":1,"y":2}
            { "<<": *b }             | {"<<":{"y":2}}
            { <<: 1 }                | {"<<":1}
            """)
    void allReadersAgree(String value, String json) throws Exception {
        String yaml = "a: &a { x: 1, y: 1 }\nb: &b { y: 2 }\nc: " + value;
        Mistakes mistakes = new Mistakes("");
        SyntaxNode embedded = SyntaxNodes.field(YamlTree.read(yaml, mistakes), "c");

        assertThat(JsonValues.text(embedded, ConfigPath.ROOT, mistakes)).isEqualTo(json);
        assertThat(mistakes.isEmpty()).isTrue();
        assertThat(ContractText.json(yaml, "api.yaml")).endsWith("\"c\":" + json + "}");
        assertThat(ConfigText.json(SyntaxNodes.fromYaml(yaml))).endsWith("\"c\":" + json + "}");
        assertThat(ConfigText.json(ForeignYaml.read(yaml, "kong.yaml"))).endsWith("\"c\":" + json + "}");
    }

    @Test
    void anUpstreamTakesTheFieldsOfAnother() {
        String first = "weir: 1\nupstreams:\n  - &a { name: a, endpoints: ['h:1'], balance: first }\n";
        assertThat(ConfigReader.read(first + "  - { <<: *a, name: b }", "t.yaml")
                        .orThrow())
                .isEqualTo(ConfigReader.read(first + "  - { name: b, endpoints: ['h:1'], balance: first }", "t.yaml")
                        .orThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { name: b, to: x, host: i } | { <<: *a, name: b, host: i }
            { name: b, to: z, host: h } | { <<: *a, name: b, host: h, to: z }
            { name: b, host: h }        | { name: b, host: h }
            """)
    void anEditKeepsTheMergeUnlessItRemovesAField(String wanted, String written) {
        String first = "routes:\n- &a { name: a, to: x }\n- ";
        assertThat(PartText.of(first + "{ <<: *a, name: b, host: h }")
                        .with("routes", "b", Optional.of(SyntaxNodes.fromYaml(wanted)))
                        .map(PartText::text))
                .contains(first + written);
    }

    @Test
    void theFileOfAnotherProductMayRepeatKeysAndUseAnAnchorOften() throws Exception {
        SyntaxNode root = ForeignYaml.read("a: &a [1]\nb: 1\nb: 2\nc: [" + "*a, ".repeat(100) + "]", "kong.yaml");
        assertThat(SyntaxNodes.text(SyntaxNodes.field(root, "b"))).isEqualTo("2");
        assertThat(SyntaxNodes.items(SyntaxNodes.field(root, "c"))).hasSize(100);
    }
}
