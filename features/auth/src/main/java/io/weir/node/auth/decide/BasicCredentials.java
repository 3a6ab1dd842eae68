package io.weir.node.auth.decide;

import io.weir.protocol.http.value.Unicode;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Parsed {@code Authorization: Basic} credentials (RFC 7617 §2).
 *
 * @param password UTF-8 as sent; the caller may overwrite it
 */
public record BasicCredentials(String username, byte[] password) {
    /** 200 characters in UTF-8. */
    private static final int MAX_NAME_LENGTH = 800;

    private static final int MAX_FIELD_LENGTH = (MAX_NAME_LENGTH + 1 + Passwords.MAX_LENGTH) * 4 / 3 + 4;

    /** Null if malformed or too long. */
    public static @Nullable BasicCredentials parse(byte[] buffer, int start, int end) {
        if (end - start > MAX_FIELD_LENGTH) {
            return null;
        }
        byte[] decoded;
        try {
            decoded = Base64.getDecoder().decode(Arrays.copyOfRange(buffer, start, end));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
        int colon = 0;
        while (colon < decoded.length && decoded[colon] != ':') {
            colon++;
        }
        if (colon == decoded.length || colon > MAX_NAME_LENGTH || decoded.length - colon - 1 > Passwords.MAX_LENGTH) {
            return null;
        }
        return hasControls(decoded) ? null : of(decoded, colon);
    }

    private static boolean hasControls(byte[] decoded) {
        for (byte b : decoded) {
            if (b >= 0 && b < 0x20 || b == 0x7f) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable BasicCredentials of(byte[] decoded, int colon) {
        if (!Utf8.isValid(decoded)) {
            return null;
        }
        String username = new String(decoded, 0, colon, StandardCharsets.UTF_8);
        return new BasicCredentials(
                Unicode.normalize(username), Arrays.copyOfRange(decoded, colon + 1, decoded.length));
    }

    @Override
    public String toString() {
        return "a user name and a password";
    }
}
