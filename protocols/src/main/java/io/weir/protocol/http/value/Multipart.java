package io.weir.protocol.http.value;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Bodies of the type {@code multipart/form-data} (RFC 7578). */
public final class Multipart {
    /** Only the usual form, which all servers read alike. */
    private static final Pattern TYPE = Pattern.compile(
            "(?i)multipart/form-data(?: *; *charset=[\\w-]+)? *; *boundary=(\"?)([\\w'()+./:=?-]{1,70})\\1(?: *; *charset=[\\w-]+)? *");

    private Multipart() {}

    /** Empty for any other content type. */
    public static Optional<String> boundary(String contentType) {
        Matcher type = TYPE.matcher(contentType);
        return type.matches() ? Optional.of(type.group(2)) : Optional.empty();
    }

    /** The offsets of all occurrences of two hyphens with the boundary.  */
    public static List<Integer> delimiters(byte[] body, String boundary) {
        byte[] delimiter = ("--" + boundary).getBytes(StandardCharsets.US_ASCII);
        List<Integer> found = new ArrayList<>();
        int at = 0;
        while (at + delimiter.length <= body.length) {
            if (body[at] == '-' && Arrays.equals(body, at, at + delimiter.length, delimiter, 0, delimiter.length)) {
                found.add(at);
                at += delimiter.length;
            } else {
                at++;
            }
        }
        return found;
    }
}
