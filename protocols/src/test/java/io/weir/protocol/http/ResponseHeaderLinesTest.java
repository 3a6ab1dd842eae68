package io.weir.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class ResponseHeaderLinesTest {
    /** The connection reuses the buffer of a head. */
    private static ResponseHeaderLines of(String lines) {
        byte[] bytes = ("HTTP/1.1 200 OK\r\n" + lines + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        ParsedResponse head = new ParsedResponse();
        assertThat(head.parse(bytes, bytes.length)).isPositive();
        ResponseHeaderLines copy = ResponseHeaderLines.of(head);
        Arrays.fill(bytes, (byte) 'x');
        return copy;
    }

    @Test
    void findsValuesWhateverTheCaseOfTheirNames() {
        ResponseHeaderLines lines =
                of("VARY:\ta:b \r\nVaryX: no\r\nvary: é\r\nEmpty:\r\n").add("Vary", "c");

        assertThat(lines.value("vary")).isEqualTo("a:b");
        assertThat(lines.joined("vary")).isEqualTo("a:b, é, c");
        assertThat(lines.joined("empty")).isEmpty();
        assertThat(lines.value("var")).isNull();
        assertThat(lines.joined("var")).isNull();
    }

    @Test
    void editsKeepTheOtherLinesInOrder() {
        ResponseHeaderLines lines = of("A: 1\r\nETag: \"t\"\r\nb:2\r\nContent-Length: 3\r\na: 4\r\nC: é\r\n");

        assertThat(lines.onBodyReplaced().set("A", "5").bytes())
                .asString(StandardCharsets.ISO_8859_1)
                .isEqualTo("b:2\r\nC: é\r\nETag: W/\"t~weir\"\r\nA: 5\r\n");
    }
}
