package io.weir.protocol.bundle;

import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Recognizes files with a private key, which belong in a secret. A key that an API description quotes as an example does not count. Pure. */
public final class PrivateKeys {
    public static final String PROBLEM =
            "has a private key (expected a file without secrets; store the key with weir secret set NAME)";

    private static final String BEGIN = "-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY[A-Z ]{0,20}-----";
    private static final Pattern AT_LINE_START = Pattern.compile("(?m)^" + BEGIN + "[ \\t]*$");
    private static final Pattern ANYWHERE = Pattern.compile(BEGIN);
    /** PKCS 1, 8 and 12 and SEC 1 are sequences that begin with a small version. Certificates and revocation lists do not. */
    private static final Pattern DER =
            Pattern.compile("(?s)\\x30(?:[\\x00-\\x80]|\\x81.|\\x82..)\\x02\\x01[\\x00\\x01\\x03]");

    private static final int MAX_JSON_CHARACTERS = 1 << 20;

    private PrivateKeys() {}

    public static boolean isIn(byte[] content) {
        String bytes = new String(content, StandardCharsets.ISO_8859_1);
        if (DER.matcher(bytes).lookingAt()) {
            return true;
        }
        // Keys are ASCII, so this reads UTF-8 and UTF-16 with any byte-order mark.
        String text = bytes.replace("\0", "").replaceFirst("^(?:\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff)", "");
        return text.contains("PRIVATE KEY") && isInPem(text) || isInJson(text);
    }

    private static boolean isInPem(String text) {
        boolean isPemFile = text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .orElse("")
                .startsWith("-----BEGIN ");
        return (isPemFile ? ANYWHERE : AT_LINE_START).matcher(text).find();
    }

    /** A JSON Web Key or a set of them (RFC 7517), or the file of a service account. */
    private static boolean isInJson(String text) {
        if (text.length() > MAX_JSON_CHARACTERS || !text.contains("\"kty\"") && !text.contains("\"private_key\"")) {
            return false;
        }
        try {
            JsonNode root = DataFormat.JSON.readTree(text);
            return isPrivate(root)
                    || root.path("private_key").isString()
                    || root.path("keys").valueStream().anyMatch(PrivateKeys::isPrivate);
        } catch (IOException notJson) {
            return false;
        }
    }

    private static boolean isPrivate(JsonNode key) {
        return key.has("kty") && (key.has("d") || key.has("k"));
    }
}
