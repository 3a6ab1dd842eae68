package io.weir.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OctetsTest {
    /** Two words and a rest. */
    private static final int LENGTH = 19;

    @Test
    void scansByWordAgreeWithScansByByte() {
        byte[] bytes = new byte[LENGTH];
        for (int filler : List.of(0x09, 0x0d, 0x20, 0x7e, 0x80, 0xff)) {
            for (int value = 0; value < 256; value++) {
                for (int at = 0; at < LENGTH; at++) {
                    Arrays.fill(bytes, (byte) filler);
                    bytes[at] = (byte) value;
                    compare(bytes, 0, LENGTH);
                    compare(bytes, 0, at);
                    compare(bytes, at / 2, at + 1);
                    compare(bytes, at + 1, LENGTH);
                }
            }
        }
    }

    private static void compare(byte[] bytes, int start, int end) {
        assertThat(Octets.indexOfLineFeed(bytes, start, end)).isEqualTo(Octets.indexOf(bytes, '\n', start, end));
        assertThat(Octets.isValueText(bytes, start, end))
                .isEqualTo(IntStream.range(start, end).allMatch(i -> Octets.isValue(bytes[i])));
    }

    @Test
    void theHashReadsOnlyItsRangeAndEachByteOfIt() {
        for (int length = 1; length <= LENGTH; length++) {
            byte[] bytes = new byte[length + 2];
            int hash = Octets.hash(new byte[length], 0, length);
            for (int at = 0; at < bytes.length; at++) {
                bytes[at] = 'x';
                assertThat(Octets.hash(bytes, 1, length + 1) == hash).isEqualTo(at == 0 || at > length);
                bytes[at] = 0;
            }
        }
    }

    @Test
    void lookalikesAreFoundInBothCases() {
        for (String name : List.of("client_cert", "client-cert_chain", "x_request_id", "x_forwarded_client_cert")) {
            for (String spelling : List.of(name, name.toUpperCase(Locale.ROOT))) {
                assertThat(KnownHeader.of(Octets.ascii(spelling), 0, spelling.length()))
                        .as(spelling)
                        .isEqualTo(KnownHeader.LOOKALIKE);
            }
        }
    }
}
