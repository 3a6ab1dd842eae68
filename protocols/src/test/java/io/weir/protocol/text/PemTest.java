package io.weir.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PemTest {
    private static final String BLOCK = "-----BEGIN CERTIFICATE-----\nAAAA\nBBBB\n-----END CERTIFICATE-----\n";

    @ParameterizedTest
    @CsvSource({
        "UTF-8, true",
        "UTF-8, false",
        "UTF-16LE, true",
        "UTF-16LE, false",
        "UTF-16BE, true",
        "windows-1252, false"
    })
    void findsTheBlocksInAnyEncoding(String charset, boolean mark) throws IOException {
        String saved = (mark ? "\ufeff" : "") + BLOCK.replace("\n", " \r\n\r\n") + "# f\u00fcr alle\r\n"
                + BLOCK.replaceAll("(?m)^", "# ") + BLOCK.indent(2);

        assertThat(Pem.blocks(Pem.text(saved.getBytes(Charset.forName(charset)))))
                .containsExactly(new Pem.Block("CERTIFICATE", BLOCK), new Pem.Block("CERTIFICATE", BLOCK));
    }

    @Test
    void aChainThatIsCutOffIsNotShortenedSilently() {
        assertThatThrownBy(() -> Pem.blocks(BLOCK + BLOCK.substring(0, 35))).hasMessage("is not valid PEM");
        assertThatThrownBy(() -> Pem.blocks(BLOCK.substring(0, 35) + "\n" + BLOCK))
                .hasMessage("is not valid PEM");
    }

    @Test
    void filesMayBeJoinedWithoutALineBreak() throws IOException {
        assertThat(Pem.blocks("It starts at -----BEGIN below.\n" + BLOCK.strip() + BLOCK))
                .hasSize(2);
    }

    @Test
    void joinedFilesMayHaveSeveralEncodings() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        for (String charset : List.of("UTF-16LE", "UTF-8", "UTF-16BE", "UTF-16LE")) {
            file.write(("\ufeff" + BLOCK).getBytes(Charset.forName(charset)));
        }
        assertThat(Pem.blocks(Pem.text(file.toByteArray()))).isEqualTo(Pem.blocks(BLOCK.repeat(4)));
    }

    @Test
    void readsWhatItWrites() throws IOException {
        byte[] der = new byte[100];
        der[99] = 7;

        assertThat(Pem.blocks(Pem.of("X509 CRL", der)).getFirst().der()).isEqualTo(der);
    }
}
