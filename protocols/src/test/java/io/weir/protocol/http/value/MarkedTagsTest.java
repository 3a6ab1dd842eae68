package io.weir.protocol.http.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MarkedTagsTest {
    private static final String RULES = "abcdefgh";

    @ParameterizedTest(name = "{0} becomes {1}, and {2} with a changed body")
    @CsvSource(quoteCharacter = '`', delimiter = '|', textBlock = """
        "x"       | "x~abcdefgh"           | W/"x~abcdefgh"
        W/"x"     | W/"x~w~abcdefgh"       | W/"x~w~abcdefgh"
        x         | x~abcdefgh             | x~abcdefgh
        ""        | "~abcdefgh"            | W/"~abcdefgh"
        "x~w"     | "x~w~abcdefgh"         | W/"x~w~weir~abcdefgh"
        "x~weir"  | "x~weir~abcdefgh"      | W/"x~weir~weir~abcdefgh"
        "date-1"  | "date-1~abcdefgh"      | W/"date-1~weir~abcdefgh"
        W/"date-1"| W/"date-1~w~abcdefgh"  | W/"date-1~w~abcdefgh"
        """)
    void theBackendGetsBackItsOwnTag(String tag, String unchanged, String changed) {
        assertThat(MarkedTags.mark(tag, 1, RULES)).isEqualTo(unchanged);
        assertThat(MarkedTags.mark(EntityTags.weaken(tag), 1, RULES)).isEqualTo(changed);
        assertThat(EntityTags.restore(EntityTags.weaken(tag))).isEqualTo(tag);
        for (String marked : List.of(unchanged, changed)) {
            assertThat(MarkedTags.unmark(marked, RULES)).isEqualTo(tag);
            assertThat(MarkedTags.unmark(marked, null)).isEqualTo(tag);
            assertThat(MarkedTags.unmark(marked, "12345678")).isNull();
            assertThat(MarkedTags.date(marked, null)).isEqualTo(HttpDate.NONE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"x\"", "W/\"x\"", "x", "*", "\"", "W/\"", ""})
    void aTagWithoutADigestIsNotRead(String tag) {
        assertThat(MarkedTags.unmark(tag, null)).isNull();
        assertThat(EntityTags.restore(tag)).isEqualTo(tag);
    }

    @Test
    void aResponseWithADateAloneGetsATagOfIt() {
        String tag = Objects.requireNonNull(MarkedTags.mark(null, 1_700_000_000L, RULES));

        assertThat(tag).isEqualTo("W/\"date-6553f100~abcdefgh\"");
        assertThat(MarkedTags.unmark(tag, RULES)).isNull();
        assertThat(MarkedTags.date(tag, RULES)).isEqualTo(1_700_000_000L);
        assertThat(MarkedTags.date(tag, "12345678")).isEqualTo(HttpDate.NONE);
        assertThat(MarkedTags.mark(null, HttpDate.NONE, RULES)).isNull();
    }

    @Test
    void aListKeepsItsSpellingUnlessATagChanges() {
        assertThat(EntityTags.split(" \"a,b\",W/\"c\" ,, d")).containsExactly("\"a,b\"", "W/\"c\"", "d");
        assertThat(EntityTags.map("\"a\" ,W/\"b\"", EntityTags::restore)).isEqualTo("\"a\" ,W/\"b\"");
        assertThat(EntityTags.map("x ,W/\"b~weir\"", EntityTags::restore)).isEqualTo("x, \"b\"");
    }
}
