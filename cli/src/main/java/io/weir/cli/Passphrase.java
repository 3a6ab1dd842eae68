package io.weir.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.weir.protocol.text.StoredText;
import java.util.List;
import java.util.stream.Stream;

/** Turns the content of a file or a variable into the passphrase of a backup, alike for schedules and commands. */
public final class Passphrase {
    private Passphrase() {}

    /** Without the byte-order mark and the line breaks that editors add. Any bytes are accepted. */
    public static String of(byte[] saved) {
        return trimmed(StoredText.anyText(saved));
    }

    /**
     * All passphrases with which these bytes may have encrypted a backup, the likeliest first. Earlier commands read only UTF-8, and
     * kept the line break of a variable. A node without a UTF-8 locale reads its variables as ASCII.
     */
    static List<String> candidates(byte[] saved) {
        String utf8 = new String(saved, UTF_8);
        return Stream.of(of(saved), trimmed(utf8), utf8, trimmed(new String(saved, US_ASCII)))
                .distinct()
                .toList();
    }

    private static String trimmed(String text) {
        return text.replaceAll("[\\r\\n]+\\z", "");
    }
}
