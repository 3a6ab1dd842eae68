package io.weir.protocol.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
    private static final String TEXT = "a\r\n\nf\u00fcr\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void honoursAByteOrderMark(String charset) throws IOException {
        assertThat(SavedText.decode(("\ufeff" + TEXT).getBytes(Charset.forName(charset))))
                .isEqualTo(TEXT);
    }

    @Test
    void joinedFilesHaveSeveralMarks() throws IOException {
        assertThat(SavedText.decode(("\ufeff" + TEXT).repeat(2).getBytes(UTF_8)))
                .isEqualTo(TEXT.repeat(2));
    }

    @Test
    void theReplacementCharacterIsText() throws IOException {
        assertThat(SavedText.decode("a\ufffd".getBytes(UTF_8))).isEqualTo("a\ufffd");
    }

    @ParameterizedTest
    @CsvSource({"windows-1252, 3", "UTF-16LE, 1", "UTF-16BE, 1"})
    void otherBytesGetTheirLineAndTheRemedy(String charset, int line) {
        assertThatThrownBy(() -> SavedText.decode(TEXT.getBytes(Charset.forName(charset))))
                .hasMessage("line " + line + " is not UTF-8 text. Save the file as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16LE", "UTF-16BE"})
    void aChangeMayKeepAStoredTextButNotBringOne(String charset) throws IOException {
        byte[] stored = TEXT.getBytes(Charset.forName(charset));
        byte[] added = (TEXT + "more").getBytes(Charset.forName(charset));

        assertThat(StoredText.decode(stored)).isEqualTo(TEXT);
        assertThat(inChange(stored)).isEqualTo(TEXT);
        assertThat(inChange(added)).endsWith("Save the file as UTF-8");
    }

    private static String inChange(byte[] bytes) {
        return StoredText.rejectingNew(() -> {
            try {
                return StoredText.decode(bytes);
            } catch (SavedText.NotTextException e) {
                return String.valueOf(e.getMessage());
            }
        });
    }
}
