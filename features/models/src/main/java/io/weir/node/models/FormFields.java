package io.weir.node.models;

import io.weir.node.models.ModelRequest.InvalidException;
import io.weir.protocol.http.value.Multipart;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the fields of a {@code multipart/form-data} body. Whatever a server could divide in another way is rejected. Pure. */
final class FormFields {
    private static final int MAX_FIELDS = 200;
    private static final int MAX_HEAD = 4096;
    private static final Pattern HEAD = Pattern.compile("\r\n((?:[A-Za-z-]+:[^\r\n]*\r\n){1,8})\r\n");

    /** RFC 9110 §5.6.2. */
    private static final String TOKEN = "[\\w!#$%&'*+.^`|~-]+";

    /** A server that knows no escapes would find another parameter after an escaped quote and a semicolon. */
    private static final String QUOTED = "\"[^\"]*\"|\"(?:[^\"\\\\;]++|\\\\[^;])*+\"";

    private static final Pattern DISPOSITION =
            Pattern.compile("(?i)content-disposition: *form-data; *name=(\"?)([\\w.\\[\\]-]{1,100})\\1"
                    + "(; *filename=(?:" + QUOTED + "|" + TOKEN + "))?(?:; *filename\\*=" + TOKEN + ")?");
    private static final Pattern HARMLESS =
            Pattern.compile("(?i)content-(?:type|length):.*|content-transfer-encoding: *(?:binary|8bit)");

    /** @param start and {@code end} are those of its value in the body */
    record Field(String name, boolean isFile, int start, int end) {}

    private FormFields() {}

    static List<Field> read(byte[] body, String boundary) throws InvalidException {
        List<Integer> delimiters = Multipart.delimiters(body, boundary);
        int length = boundary.length() + 2;
        if (delimiters.size() < 2 || delimiters.size() > MAX_FIELDS + 1 || delimiters.getFirst() != 0) {
            throw malformed();
        }
        int last = delimiters.getLast() + length;
        if (!text(body, last, Math.min(body.length, last + 5)).matches("--(\r\n)?")) {
            throw malformed();
        }
        List<Field> fields = new ArrayList<>();
        for (int i = 1; i < delimiters.size(); i++) {
            fields.add(field(body, delimiters.get(i - 1) + length, delimiters.get(i)));
        }
        return fields;
    }

    private static Field field(byte[] body, int start, int end) throws InvalidException {
        Matcher head = HEAD.matcher(text(body, start, Math.min(end, start + MAX_HEAD)));
        if (!head.lookingAt() || start + head.end() > end - 2 || body[end - 2] != '\r' || body[end - 1] != '\n') {
            throw malformed();
        }
        List<String> lines = Stream.of(head.group(1).split("\r\n"))
                .filter(HARMLESS.asMatchPredicate().negate())
                .toList();
        Matcher disposition = DISPOSITION.matcher(lines.size() == 1 ? lines.getFirst() : "");
        if (!disposition.matches()) {
            throw malformed();
        }
        return new Field(disposition.group(2), disposition.group(3) != null, start + head.end(), end - 2);
    }

    static String text(byte[] body, int start, int end) {
        return new String(body, start, end - start, StandardCharsets.ISO_8859_1);
    }

    private static InvalidException malformed() {
        return new InvalidException(
                "The body must be multipart/form-data with at most " + MAX_FIELDS + " plain fields.");
    }
}
