package io.weir.node.waf;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives the start of a body an end. The engine discards all parts of a multipart body without its last delimiter, and a JSON string
 * without its last quote. Texts have one character for each byte.
 */
final class CutBodies {
    private static final Pattern BOUNDARY =
            Pattern.compile("(?i)^multipart/.*?boundary\\s*=\\s*(?:\"([^\"]+)\"|([^;,\\s]+))");
    private static final Pattern JSON = Pattern.compile("(?i)^[^;,]*[/+]json\\s*(?:[;,]|$)");
    private static final Pattern FORM = Pattern.compile("(?i)^application/x-www-form-urlencoded");

    private CutBodies() {}

    static String close(String type, String start) {
        Matcher boundary = BOUNDARY.matcher(type);
        if (boundary.find()) {
            return closeParts(start, "\r\n--" + boundary.group(boundary.group(1) == null ? 2 : 1));
        }
        if (JSON.matcher(type).find()) {
            return closeString(start);
        }
        // Rules take half an escape for an attack.
        return FORM.matcher(type).find() ? start.replaceFirst("%\\p{XDigit}?\\z", "") : start;
    }

    private static String closeParts(String start, String delimiter) {
        int last = start.lastIndexOf(delimiter);
        int end = start.length();
        if (last >= 0 && (start.startsWith("--", last + delimiter.length()) || start.indexOf("\r\n\r\n", last) < 0)) {
            end = last; // the cut is in the headers of a part, or after all parts
        } else if (start.contains("\r")
                && delimiter.startsWith(start.substring(start.lastIndexOf('\r')))
                && !start.startsWith("\r\n", start.lastIndexOf('\r') - 2)) {
            end = start.lastIndexOf('\r'); // within a delimiter
        }
        return start.substring(0, end) + delimiter + "--\r\n";
    }

    /** Drops an escape or a character of UTF-8 that is incomplete. */
    private static String closeString(String start) {
        boolean open = false;
        int end = 0;
        while (end < start.length()) {
            char next = start.charAt(end);
            int length = next == '\\'
                    ? (start.startsWith("u", end + 1) ? 6 : 2)
                    : next >= 0xf0 ? 4 : next >= 0xe0 ? 3 : next >= 0xc0 ? 2 : 1;
            if (end + length > start.length()) {
                break;
            }
            open ^= next == '"';
            end += length;
        }
        return open ? start.substring(0, end) + '"' : start;
    }
}
