package io.weir.node.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HashCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void hashesTheSecretAsClientsSendIt(String charset) throws IOException {
        byte[] saved = "\ufeffgr\u00fcn\r\nmore".getBytes(Charset.forName(charset));

        assertThat(HashCommand.line(new ByteArrayInputStream(saved))).isEqualTo("gr\u00fcn".getBytes(UTF_8));
    }

    @Test
    void guessesNoOtherEncoding() {
        assertThatThrownBy(() -> HashCommand.line(new ByteArrayInputStream("gr\u00fcn".getBytes(ISO_8859_1))))
                .hasMessageContaining("not UTF-8");
    }
}
