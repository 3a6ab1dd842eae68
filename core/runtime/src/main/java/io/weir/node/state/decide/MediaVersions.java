package io.weir.node.state.decide;

import io.weir.protocol.http.Octets;
import io.weir.protocol.http.value.WeightedList;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/** The versions of one API in media types: {@code application/vnd.acme.v1+json} and {@code application/json;version=v1}. Immutable. */
public final class MediaVersions {
    public static final int NO_VERSION = -1;
    public static final int OTHER_VERSION = -2;

    private static final byte[] VENDOR = Octets.ascii("vnd.");
    private static final byte[] VERSION = Octets.ascii("version");

    private final byte[][] names;

    public MediaVersions(List<String> names) {
        this.names = names.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /** The index of the version that the media range names, or one of the constants. Does not allocate. */
    public int find(byte[] buffer, int start, int end) {
        long value = WeightedList.parameter(buffer, start, end, VERSION);
        return value >= 0
                ? indexOf(buffer, (int) (value >>> 32), (int) value)
                : ofSubtype(buffer, start, Octets.trimEnd(buffer, start, Octets.indexOf(buffer, ';', start, end)));
    }

    /** The longest known name after a dot of {@code vnd.acme.v2.1+json}. Any other last part is a version if it looks like one. */
    private int ofSubtype(byte[] buffer, int start, int end) {
        int vendor = Octets.indexOf(buffer, '/', start, end) + 1 + VENDOR.length;
        if (vendor > end || !Octets.equalsIgnoreCase(buffer, vendor - VENDOR.length, vendor, VENDOR)) {
            return NO_VERSION;
        }
        int plus = Octets.indexOf(buffer, '+', vendor, end);
        boolean afterVersion = false;
        for (int at = Octets.indexOf(buffer, '.', vendor, plus) + 1;
                at <= plus;
                at = Octets.indexOf(buffer, '.', at, plus) + 1) {
            int known = indexOf(buffer, at, plus);
            if (known >= 0 && !(afterVersion && isDigit(buffer[at]))) { // v2.1 is not the version 1
                return known;
            }
            afterVersion = looksLikeVersion(buffer, at, plus);
        }
        return afterVersion ? OTHER_VERSION : NO_VERSION;
    }

    /** v1, v2-beta, 3 */
    private static boolean looksLikeVersion(byte[] buffer, int start, int end) {
        int digit = start < end && Octets.lower(buffer[start]) == 'v' ? start + 1 : start;
        return digit < end && isDigit(buffer[digit]);
    }

    private static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    private int indexOf(byte[] buffer, int start, int end) {
        for (int i = 0; i < names.length; i++) {
            if (Arrays.equals(buffer, start, end, names[i], 0, names[i].length)) {
                return i;
            }
        }
        return OTHER_VERSION;
    }

    /** Replaces version {@code from} with {@code to} in a list of media types. Like many backends, it splits at quoted commas too. */
    public String renamed(String types, String from, String to) {
        StringJoiner out = new StringJoiner(",");
        for (String type : types.split(",", -1)) {
            out.add(one(type, from, to));
        }
        return out.toString();
    }

    private String one(String type, String from, String to) {
        int semicolon = type.indexOf(';');
        StringBuilder out = new StringBuilder(subtype(semicolon < 0 ? type : type.substring(0, semicolon), from, to));
        if (semicolon >= 0) {
            for (String parameter : type.substring(semicolon + 1).split(";", -1)) {
                out.append(';').append(parameter(parameter, from, to));
            }
        }
        return out.toString();
    }

    private String subtype(String essence, String from, String to) {
        byte[] bytes = essence.stripTrailing().getBytes(StandardCharsets.ISO_8859_1);
        int known = ofSubtype(bytes, 0, bytes.length);
        if (known < 0 || !Arrays.equals(names[known], from.getBytes(StandardCharsets.UTF_8))) {
            return essence;
        }
        int end = Octets.indexOf(bytes, '+', essence.indexOf('/'), bytes.length);
        return essence.substring(0, end - names[known].length) + to + essence.substring(end);
    }

    private static String parameter(String parameter, String from, String to) {
        int equals = parameter.indexOf('=');
        if (equals < 0 || !parameter.substring(0, equals).strip().equalsIgnoreCase("version")) {
            return parameter;
        }
        String value = parameter.substring(equals + 1).strip();
        String before = parameter.substring(0, equals + 1);
        if (value.equals(from)) {
            return before + to;
        }
        return value.equals('"' + from + '"') ? before + '"' + to + '"' : parameter;
    }
}
