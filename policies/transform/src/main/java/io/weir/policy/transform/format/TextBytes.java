package io.weir.policy.transform.format;

import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;

/** Decodes UTF-8 bodies. */
public final class TextBytes {
    private TextBytes() {}

    /** @param charset empty if unspecified */
    public static boolean isUtf8(String charset) {
        return charset.isEmpty() || charset.equals("utf-8") || charset.equals("us-ascii");
    }

    /** @throws BodyFault if another charset is declared */
    static void checkUtf8(String charset) throws BodyFault {
        if (!isUtf8(charset)) {
            throw BodyFault.charset(
                    charset.length() < 40 && charset.chars().allMatch(c -> c > ' ' && c < 127) ? charset : "");
        }
    }

    static String utf8(byte[] body, String charset) throws BodyFault {
        checkUtf8(charset);
        if (!Utf8.isValid(body)) {
            throw BodyFault.malformed("The body is not UTF-8");
        }
        return new String(body, StandardCharsets.UTF_8);
    }
}
