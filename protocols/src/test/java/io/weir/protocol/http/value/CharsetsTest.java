package io.weir.protocol.http.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CharsetsTest {
    @ParameterizedTest
    @CsvSource({
        "UTF-8, UTF-8",
        "utf8, UTF-8",
        "ISO-8859-1, ISO-8859-1",
        "\"ISO8859_1\", ISO-8859-1",
        "latin1, ISO-8859-1",
        "Cp1252, windows-1252",
        "utf-16, UTF-16",
        "utf-16, x-UTF-16LE-BOM",
        "UTF-16LE, UTF-16LE"
    })
    void readsTheNamesThatClientsWrite(String name, String written) {
        MediaType type = Objects.requireNonNull(MediaType.parse("application/json; charset=" + name));

        assertThat(type.isJson()).isTrue();
        assertThat(Charsets.toUtf8("Köln".getBytes(Charset.forName(written)), type.charset()))
                .isEqualTo("Köln".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void rejectsUnknownCharsetsAndMalformedText() {
        assertThat(Charsets.toUtf8(new byte[] {'a'}, "utf-7")).isNull();
        assertThat(Charsets.toUtf8(new byte[] {'a'}, "utf-16")).isNull();
        assertThat(Charsets.ofForm("utf-16")).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "application/json; charset=latin1; v=1, application/json; v=1",
        "text/csv;charset=cp1252, text/csv; charset=utf-8",
        "text/xml;charset=UTF8, text/xml;charset=UTF8"
    })
    void aRewrittenBodyIsDeclaredAsUtf8(String sent, String forwarded) {
        assertThat(MediaType.inUtf8(sent)).isEqualTo(forwarded);
    }
}
