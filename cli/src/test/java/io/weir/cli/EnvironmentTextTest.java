package io.weir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.ObjectMapper;

class EnvironmentTextTest {
    private static final List<String> PIECES = List.of(
            "",
            "a",
            "CORP\\tom",
            "\\",
            "\"",
            "'",
            " ",
            "#",
            ":",
            ",",
            "[",
            "]",
            "{",
            "}",
            "\n",
            "\r",
            "\t",
            "-",
            "?",
            "&",
            "*",
            "!",
            "|",
            ">",
            "%",
            "@",
            "~",
            "null",
            "<<",
            "---",
            "${V}",
            "$1",
            "\u00fc",
            "\ud83d\ude00",
            "\u2028",
            "\u0085",
            "\u007f");

    private final EnvironmentText text = new EnvironmentText(Map.of(
            "PORT", "80", "EMPTY", "", "ODD", "$1\\${PORT}", "LINES", "secret\nroutes: []", "USER", "CORP\\tom"));

    @ParameterizedTest
    @CsvSource({
        "a:${PORT}, a:80",
        "${PORT:-1}, 80",
        "${UNSET:-a:1}, a:1",
        "${EMPTY:-1}, 1",
        "${PORT:-${UNSET}}, 80",
        "${UNSET:-${EMPTY:-:${PORT}}}, :80",
        "${PORT:-/a/{id}/b}, 80",
        "a: ${UNSET:-/a/{id}/b}, a: /a/{id}/b",
        "a${UNSET:-{}, a{",
        "<${EMPTY}>, <>",
        "${ODD}, $1\\${PORT}",
        "weirVariable0x ${PORT}, weirVariable0x 80",
        "$${PORT} $PORT {path} ^a$, ${PORT} $PORT {path} ^a$",
        "'  # ${UNSET}', '  # ${UNSET}'"
    })
    void variablesAreReplacedOnce(String written, String filled) {
        assertThat(text.fill(written + "\r\n\r\n", "a.yaml")).isEqualTo(filled + "\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '>', textBlock = """
            a: "0.0.0.0:${UNSET:-8080}"       > a: "0.0.0.0:8080"
            a: { b: ${PORT}, c: [${PORT}s] }  > a: { b: 80, c: [80s] }
            a: "${USER}"                      > a: "CORP\\\\tom"
            a: '${USER}'                      > a: 'CORP\\tom'
            a: "${UNSET:-b\\tc}"              > a: "b\\u0009c"
            a: '${UNSET:-it''s}'              > a: 'it''s'
            a: ${LINES} # c                   > a: "secret\\nroutes: []" # c
            a: ${EMPTY}                       > a: ""
            a: { b: ${UNSET:-/{id}} }         > a: { b: "/{id}" }
            a: |- # c~  ${LINES}~b: 1         > a: "secret\\nroutes: []" # c~~b: 1
            \ufeffa: \ud83d\ude00~b: ${PORT}  > \ufeffa: \ud83d\ude00~b: 80
            {"a":${PORT},"b":${USER},"c":null} > {"a":80,"b":"CORP\\\\tom","c":null}
            """)
    void aScalarKeepsItsStyleIfThatCanHoldTheValue(String written, String filled) {
        assertThat(text.fill(written.replace('~', '\n'), "a.yaml")).isEqualTo(filled.replace('~', '\n'));
    }

    /** All pairs of the pieces, alone and within a word. */
    private static Stream<String> values() {
        return PIECES.stream()
                .flatMap(first -> PIECES.stream().map(second -> first + second))
                .flatMap(pair -> Stream.of(pair, "x" + pair + "y"));
    }

    /** The result must be what the same text gives with a harmless word, once that is replaced by the value. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: ${V}",
                "a: b ${V} c",
                "a: b\n  ${V}\n  c",
                "a: \"${V}\"",
                "a: \"b\n  ${V}\n  c\"",
                "a: '${V}'",
                "a: 'b\n  ${V}\n  c'",
                "a: [b, ${V}, { c: ${V}}]",
                "a: [b\n  ${V}, c]",
                "a:\n  - ${V}\n  - k${V}: b",
                "a: |\n  ${V}\n  b",
                "a:\n  b: >+ # c\n    b\n    ${V}\n\n  c: d"
            })
    void noValueChangesTheStructureTheTextOrTheLines(String start) {
        String written = start + "\nlast: line # ${UNSET}\n";
        Yaml yaml = new Yaml();
        Object harmless = yaml.load(written.replace("${V}", "WORD"));
        values().forEach(value -> {
            String filled = new EnvironmentText(Map.of("V", value)).fill(written, "a.yaml");

            assertThat(yaml.<Object>load(filled)).as(filled).isEqualTo(replaced(harmless, value));
            assertThat(filled).hasLineCount((int) written.lines().count()).endsWith("\nlast: line # ${UNSET}\n");
        });
    }

    private static Object replaced(Object tree, String value) {
        if (tree instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .collect(Collectors.toMap(
                            entry -> replaced(entry.getKey(), value), entry -> replaced(entry.getValue(), value)));
        }
        return tree instanceof List<?> list
                ? list.stream().map(item -> replaced(item, value)).toList()
                : ((String) tree).replace("WORD", value);
    }

    @Test
    void noValueChangesJson() throws IOException {
        ObjectMapper json = DataFormat.JSON.mapper();
        for (String value : values().toList()) {
            String filled =
                    new EnvironmentText(Map.of("V", value)).fill("{\t\"a\": \"\\/${V}\", \"b\": [${V}]}", "a.json");

            assertThat(json.readValue(filled, Object.class))
                    .as(filled)
                    .isEqualTo(Map.of("a", "/" + value, "b", List.of(value)));
        }
    }

    @Test
    void allMistakesAreNamedWithTheirLines() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> text.fill("a: ${LINES}\r\nb: ${UNSET}\nc: ${EMPTY:-${OTHER}}", "a.yaml"))
                .withMessageContainingAll(
                        "a.yaml:2: the environment variable UNSET is not set",
                        "a.yaml:3: the environment variable OTHER is not set")
                .withMessageNotContaining("secret");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> text.fill("a: ${LINES}\nb: @c", "a.yaml"))
                .withMessageStartingWith("a.yaml:2: found character '@'")
                .withMessageNotContaining("secret");
    }

    @Test
    void aValueThatHasLostCharactersIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new EnvironmentText(Map.of("CITY", "K\ufffd\ufffdln")).fill("${CITY}", "a.yaml"))
                .withMessageContaining("CITY is not valid in this locale");
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '>', textBlock = """
            a: ${PORT} # was ${OLD}           > a: 80 # was ${OLD}
            a: { b: ${PORT} } # it's ${LINES} > a: { b: 80 } # it's ${LINES}
            a: it's # ${OLD}                  > a: it's # ${OLD}
            a: "b # ${PORT}" # ${OLD}         > a: "b # 80" # ${OLD}
            a: /b#${PORT}                     > a: /b#80
            a: ${UNSET:-b #c} ${PORT}         > a: "b #c 80"
            a: | # ${OLD}~  b # ${PORT}       > a: | # ${OLD}~  b # 80
            a: 'b~  c # ${PORT}'              > a: 'b~  c # 80'
            """)
    void commentsAtTheEndOfALineAreSkipped(String written, String filled) {
        assertThat(text.fill(written.replace('~', '\n'), "a.yaml")).isEqualTo(filled.replace('~', '\n'));
    }
}
