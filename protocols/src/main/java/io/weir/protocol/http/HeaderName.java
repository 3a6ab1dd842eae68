package io.weir.protocol.http;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** A header name, stored as lower-case bytes for allocation-free comparison. Immutable. */
public final class HeaderName {
    private final String text;
    private final byte[] lower;
    private final boolean loose;

    private HeaderName(String text, boolean loose) {
        this.text = text;
        this.loose = loose;
        this.lower = text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Accepts any case, since header names are case-insensitive (RFC 9110 §5.1). */
    public static HeaderName of(String name) {
        return new HeaderName(name.toLowerCase(Locale.ROOT), false);
    }

    /** Also matches {@code _} for {@code -}, which CGI-style backends treat as equal. */
    public static HeaderName loose(String name) {
        return new HeaderName(name.toLowerCase(Locale.ROOT), true);
    }

    /** Whether {@code buffer[start, end)} equals this name, ignoring case. */
    public boolean matches(byte[] buffer, int start, int end) {
        return Octets.equalsIgnoreCase(buffer, start, end, lower) || loose && matchesLoosely(buffer, start, end);
    }

    /** As {@link #matches} of a {@link #loose} name. */
    public boolean matchesLoosely(byte[] buffer, int start, int end) {
        if (end - start != lower.length) {
            return false;
        }
        for (int i = 0; i < lower.length; i++) {
            if (loosely(buffer[start + i]) != loosely(lower[i])) {
                return false;
            }
        }
        return true;
    }

    /** Whether two ranges have names that {@link #loose} takes for equal. */
    public static boolean areAlike(byte[] buffer, int start, int end, int otherStart, int otherEnd) {
        if (end - start != otherEnd - otherStart) {
            return false;
        }
        for (int i = 0; i < end - start; i++) {
            if (loosely(buffer[start + i]) != loosely(buffer[otherStart + i])) {
                return false;
            }
        }
        return true;
    }

    private static byte loosely(byte b) {
        return b == '_' ? (byte) '-' : Octets.lower(b);
    }

    /** Length in bytes. */
    public int length() {
        return lower.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HeaderName that && that.text.equals(text) && that.loose == loose;
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The name in lower case. */
    @Override
    public String toString() {
        return text;
    }
}
