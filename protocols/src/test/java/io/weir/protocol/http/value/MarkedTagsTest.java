package io.weir.protocol.http.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MarkedTagsTest {
    private static final String RULES = "abcdefgh";

    @ParameterizedTest(name = "{0} becomes {1}")
    @CsvSource(
            quoteCharacter = '`',
            value = {"\"x\", \"x~abcdefgh\"", "W/\"x\", W/\"x~abcdefgh\"", "\"\", \"~abcdefgh\""})
    void aTagNamesTheRules(String tag, String marked) {
        assertThat(MarkedTags.mark(tag, HttpDate.NONE, RULES)).isEqualTo(marked);
        assertThat(MarkedTags.read(marked, RULES).list()).isEqualTo(tag);
    }

    @ParameterizedTest(name = "{0}: the backend is asked for {1}")
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            value = {
                "\"x\" | ``",
                "\"x~12345678\" | ``",
                "\"x~12345678\", W/\"y~abcdefgh\", \"z~abcdefgh\" | W/\"y\", \"z\"",
                "\"x~abcdefgh | ``",
                "x~abcdefgh | ``",
            })
    void onlyCopiesOfTheSameRulesAreAskedAbout(String list, String known) {
        assertThat(MarkedTags.read(list, RULES).list()).isEqualTo(known);
    }

    @Test
    void aResponseWithADateAloneGetsATagOfIt() {
        String tag = Objects.requireNonNull(MarkedTags.mark(null, 1_700_000_000L, RULES));

        assertThat(tag).startsWith("W/\"");
        assertThat(MarkedTags.read(tag, RULES)).isEqualTo(new MarkedTags(List.of(), 1_700_000_000L));
        assertThat(MarkedTags.read(tag, "12345678").date()).isEqualTo(HttpDate.NONE);
        assertThat(MarkedTags.mark(null, HttpDate.NONE, RULES)).isNull();
    }

    @Test
    void conditionsOfTheStateHoldWhateverTheRulesWere() {
        MarkedTags known = MarkedTags.read("W/\"x~12345678\", \"W/y\"", null);

        assertThat(known.list()).isEqualTo("W/\"x\", \"W/y\"");
        assertThat(known.strongList()).isEqualTo("\"x\", \"W/y\"");
    }
}
