package io.weir.protocol.http.value;

import java.text.Normalizer;

/** The one form in which names and claims are compared. */
public final class Unicode {
    private static final char FIRST_COMBINING = 0x300;
    private static final char KELVIN_SIGN = 0x212a;
    private static final char GREEK_QUESTION_MARK = 0x37e;
    private static final char GREEK_VARIA = 0x1fef;

    private Unicode() {}

    /** The text in NFC. Text with one of the three characters that NFC maps to ASCII is kept, so that it cannot pass for an ASCII name. Allocates nothing for composed Latin text. */
    public static String normalize(String text) {
        boolean normal = true;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == KELVIN_SIGN || c == GREEK_QUESTION_MARK || c == GREEK_VARIA) {
                return text;
            }
            normal &= c < FIRST_COMBINING;
        }
        return normal ? text : Normalizer.normalize(text, Normalizer.Form.NFC);
    }
}
