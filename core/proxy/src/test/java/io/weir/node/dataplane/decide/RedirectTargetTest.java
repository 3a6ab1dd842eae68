package io.weir.node.dataplane.decide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedirectTargetTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /files/a.txt             | /files/a.txt
            /files/a%20b.txt?v=1&w=/ | /files/a%20b.txt?v=1&w=/
            /files/a b#1.txt         | /files/a%20b%231.txt
            /files/100%.txt          | /files/100%25.txt
            /files/b\u00c3\u00bcro   | /files/b%C3%BCro
            /files/a..b/..c?up=/../  | /files/a..b/..c?up=/../
            """)
    void encodesWhatARequestLineCannotHave(String value, String target) {
        assertThat(RedirectTarget.of(value)).contains(target);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "files/a",
                "@named",
                "https://example.com/a",
                "/files/../secret",
                "/files/..",
                "/files/%2e%2E/secret",
                "/files%2f..%2Fsecret",
                "/files\\..\\secret",
                "/files/..;/secret"
            })
    void rejectsAllButPathsThatStayBelowTheirPrefix(String value) {
        assertThat(RedirectTarget.of(value)).isEmpty();
    }
}
