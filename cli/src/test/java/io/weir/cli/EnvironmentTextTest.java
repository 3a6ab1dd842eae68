package io.weir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnvironmentTextTest {
    private final EnvironmentText text =
            new EnvironmentText(Map.of("PORT", "80", "EMPTY", "", "ODD", "$1\\${PORT}", "LINES", "secret\nroutes: []"));

    @ParameterizedTest
    @CsvSource({
        "a:${PORT}, a:80",
        "${PORT:-1}, 80",
        "${UNSET:-a:1}, a:1",
        "${EMPTY:-1}, 1",
        "${PORT:-${UNSET}}, 80",
        "${UNSET:-${EMPTY:-:${PORT}}}, :80",
        "${PORT:-/a/{id}/b}, 80",
        "{ a: ${UNSET:-/a/{id}/b} }, { a: /a/{id}/b }",
        "${UNSET:-{}, {",
        "<${EMPTY}>, <>",
        "${ODD}, $1\\${PORT}",
        "$${PORT} $PORT {path} ^a$, ${PORT} $PORT {path} ^a$",
        "'  # ${UNSET}', '  # ${UNSET}'"
    })
    void variablesAreReplacedOnce(String written, String filled) {
        assertThat(text.fill(written + "\r\n\r\n", "a.yaml")).isEqualTo(filled + "\r\n\r\n");
    }

    @Test
    void allMistakesAreNamedWithoutTheirValues() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> text.fill("a\r\n${UNSET}\n${LINES}", "a.yaml"))
                .withMessageContainingAll(
                        "a.yaml:2: the environment variable UNSET is not set",
                        "a.yaml:3: the environment variable LINES has a line break")
                .withMessageNotContaining("secret");
    }

    @Test
    void aValueThatHasLostCharactersIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new EnvironmentText(Map.of("CITY", "K\ufffd\ufffdln")).fill("${CITY}", "a.yaml"))
                .withMessageContaining("CITY is not valid in this locale");
    }

    @Test
    void variablesOfOtherFormatsCanStay() {
        assertThat(text.fillKnown("${host}:${PORT}", "nginx.conf")).isEqualTo("${host}:80");
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '>', textBlock = """
            a: ${PORT} # was ${OLD}           > a: 80 # was ${OLD}
            a: { b: ${PORT} } # it's ${LINES} > a: { b: 80 } # it's ${LINES}
            a: it's # ${OLD}                  > a: it's # ${OLD}
            a: "b # ${PORT}" # ${OLD}         > a: "b # 80" # ${OLD}
            a: /b#${PORT}                     > a: /b#80
            a: ${UNSET:-b #c} ${PORT}         > a: b #c 80
            a: | # ${OLD}~  b # ${PORT}       > a: | # ${OLD}~  b # 80
            a: 'b~  c # ${PORT}'              > a: 'b~  c # 80'
            """)
    void commentsAtTheEndOfALineAreSkipped(String written, String filled) {
        assertThat(text.fill(written.replace('~', '\n'), "a.yaml")).isEqualTo(filled.replace('~', '\n'));
    }
}
