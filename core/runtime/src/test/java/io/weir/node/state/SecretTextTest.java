package io.weir.node.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.SecretRef;
import io.weir.config.parse.ValueParsers;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretTextTest {
    private static final SecretRef REF = ValueParsers.secretRef("file:key").orElseThrow();

    @ParameterizedTest
    @CsvSource({"UTF-8, plain", "UTF-8, grüße", "UTF-8, пароль", "UTF-16LE, grüße", "UTF-16BE, grüße"})
    void removesTheByteOrderMarkOfText(Charset charset, String secret) throws IOException {
        assertThat(SecretText.decode(REF, ("\ufeff" + secret + "\r\n").getBytes(charset)))
                .isEqualTo(secret.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fffe8c41a7639b52e4710a0a", "efbbbf8c41a70a", "efbbbf41010a"})
    void keepsBinaryContentThatBeginsLikeAMark(String hex) throws IOException {
        byte[] secret = HexFormat.of().parseHex(hex);
        assertThat(SecretText.decode(REF, secret)).isEqualTo(secret);
    }
}
