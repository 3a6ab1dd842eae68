package io.weir.protocol.http;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The headers of one message as buffer ranges, with their parsed framing and connection options. Follows RFC 9112 §5
 * and §6 strictly, to prevent request smuggling. Reused; not thread-safe.
 */
public final class HeaderTable {
    private static final int STRIDE = 5;
    private static final byte[] CHUNKED = Octets.ascii("chunked");
    private static final byte[] CLOSE = Octets.ascii("close");
    private static final byte[] KEEP_ALIVE = Octets.ascii("keep-alive");
    private static final int MAX_DIGITS = 18;

    private byte[] buffer = new byte[0];
    private int[] ranges = new int[STRIDE * 24];
    private int count;
    private long contentLength;
    private boolean chunked;
    private boolean close;
    private boolean keepAlive;
    private boolean connectionNamesHeaders;
    private boolean requestsUpgrade;
    private int upgrade;
    int hosts;
    int host;
    int expect;
    private int end;

    void clear(byte[] newBuffer) {
        buffer = newBuffer;
        count = 0;
        contentLength = -1;
        chunked = false;
        close = false;
        keepAlive = false;
        connectionNamesHeaders = false;
        requestsUpgrade = false;
        upgrade = -1;
        hosts = 0;
        host = -1;
        expect = -1;
        end = 0;
    }

    /** Switches to a grown buffer; the ranges stay valid. */
    void moved(byte[] newBuffer) {
        buffer = newBuffer;
    }

    /** Parses the line {@code [start, end)}, without its CRLF. Returns null if it is valid. */
    @Nullable
    HeadFault add(int start, int end) {
        byte[] bytes = buffer;
        byte first = bytes[start];
        if (first == ' ' || first == '\t') {
            return HeadFault.FOLDED_LINE;
        }
        int colon = start;
        while (colon < end && Octets.isToken(bytes[colon])) {
            colon++;
        }
        if (colon == start || colon == end || bytes[colon] != ':') {
            return HeadFault.BAD_FIELD_NAME;
        }
        int from = colon + 1;
        while (from < end && isSpace(bytes[from])) {
            from++;
        }
        int to = end;
        while (to > from && isSpace(bytes[to - 1])) {
            to--;
        }
        return Octets.isValueText(bytes, from, to) ? keep(start, colon, from, to) : HeadFault.BAD_FIELD_VALUE;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t';
    }

    private @Nullable HeadFault keep(int nameStart, int nameEnd, int valueStart, int valueEnd) {
        int at = count * STRIDE;
        if (at == ranges.length) {
            ranges = Arrays.copyOf(ranges, at * 2);
        }
        int known = KnownHeader.of(buffer, nameStart, nameEnd);
        ranges[at] = nameStart;
        ranges[at + 1] = nameEnd;
        ranges[at + 2] = valueStart;
        ranges[at + 3] = valueEnd;
        ranges[at + 4] = known;
        count++;
        return known == KnownHeader.OTHER ? null : interpret(known, valueStart, valueEnd);
    }

    private @Nullable HeadFault interpret(int known, int start, int end) {
        return switch (known) {
            case KnownHeader.HOST -> {
                hosts++;
                host = count - 1;
                yield null;
            }
            case KnownHeader.EXPECT -> {
                expect = count - 1;
                yield null;
            }
            case KnownHeader.UPGRADE -> {
                upgrade = count - 1;
                yield null;
            }
            case KnownHeader.CONTENT_LENGTH -> length(start, end);
            case KnownHeader.TRANSFER_ENCODING -> coding(start, end);
            case KnownHeader.CONNECTION -> {
                connection(start, end);
                yield null;
            }
            default -> null;
        };
    }

    private @Nullable HeadFault length(int start, int end) {
        if (contentLength >= 0 || end == start || end - start > MAX_DIGITS) {
            return HeadFault.BAD_CONTENT_LENGTH;
        }
        long value = 0;
        for (int i = start; i < end; i++) {
            int digit = buffer[i] - '0';
            if (digit < 0 || digit > 9) {
                return HeadFault.BAD_CONTENT_LENGTH;
            }
            value = value * 10 + digit;
        }
        contentLength = value;
        return chunked ? HeadFault.LENGTH_AND_CODING : null;
    }

    private @Nullable HeadFault coding(int start, int end) {
        if (chunked) {
            return HeadFault.BAD_CODING;
        }
        if (!Octets.equalsIgnoreCase(buffer, start, end, CHUNKED)) {
            boolean more =
                    end - start > CHUNKED.length && Octets.equalsIgnoreCase(buffer, end - CHUNKED.length, end, CHUNKED);
            return more && isSeparator(buffer[end - CHUNKED.length - 1])
                    ? HeadFault.UNKNOWN_CODING
                    : HeadFault.BAD_CODING;
        }
        chunked = true;
        return contentLength >= 0 ? HeadFault.LENGTH_AND_CODING : null;
    }

    private static boolean isSeparator(byte b) {
        return b == ',' || isSpace(b);
    }

    private void connection(int start, int end) {
        int from = start;
        while (from < end) {
            int to = from;
            while (to < end && !isSeparator(buffer[to])) {
                to++;
            }
            if (to > from) {
                option(from, to);
            }
            from = to + 1;
        }
    }

    private void option(int from, int to) {
        if (Octets.equalsIgnoreCase(buffer, from, to, CLOSE)) {
            close = true;
        } else if (Octets.equalsIgnoreCase(buffer, from, to, KEEP_ALIVE)) {
            keepAlive = true;
        } else {
            int known = KnownHeader.of(buffer, from, to);
            connectionNamesHeaders |= known == KnownHeader.OTHER;
            requestsUpgrade |= known == KnownHeader.UPGRADE;
        }
    }

    /** Moves the remaining lines together, so that they stay contiguous. */
    void remove(ParsedRequest.NameTest unwanted) {
        int kept = 0;
        int gap = 0;
        for (int field = 0; field < count; field++) {
            int start = nameStart(field);
            int length = lineStart(field + 1) - start;
            if (!isStructural(known(field)) && unwanted.matches(buffer, start, nameEnd(field))) {
                gap += length;
                continue;
            }
            if (gap > 0) {
                System.arraycopy(buffer, start, buffer, start - gap, length);
                renumber(field, kept, gap);
            }
            kept++;
        }
        count = kept;
        end -= gap;
    }

    /** Whether {@link #interpret} takes something from the header. */
    private static boolean isStructural(int known) {
        return known >= KnownHeader.HOST && known <= KnownHeader.EXPECT;
    }

    private void renumber(int from, int to, int gap) {
        for (int i = 0; i < STRIDE - 1; i++) {
            ranges[to * STRIDE + i] = ranges[from * STRIDE + i] - gap;
        }
        ranges[to * STRIDE + 4] = known(from);
        host = host == from ? to : host;
        expect = expect == from ? to : expect;
        upgrade = upgrade == from ? to : upgrade;
    }

    public int count() {
        return count;
    }

    /** Sets the end of the header section. */
    void endAt(int position) {
        end = position;
    }

    /** The offset after the last header's CRLF. All header lines are contiguous up to here. */
    public int end() {
        return end;
    }

    /** The start of the header's line; {@link #end} for index {@link #count}. */
    public int lineStart(int field) {
        return field < count ? nameStart(field) : end;
    }

    public int nameStart(int field) {
        return ranges[field * STRIDE];
    }

    public int nameEnd(int field) {
        return ranges[field * STRIDE + 1];
    }

    public int valueStart(int field) {
        return ranges[field * STRIDE + 2];
    }

    public int valueEnd(int field) {
        return ranges[field * STRIDE + 3];
    }

    /** One of {@link KnownHeader}. */
    public int known(int field) {
        return ranges[field * STRIDE + 4];
    }

    /** The index of the {@code Expect} header, or -1. */
    public int expectation() {
        return expect;
    }

    /** The index of the last {@code Upgrade} header, or -1. */
    public int upgrade() {
        return upgrade;
    }

    /** {@code Connection: upgrade}, without which {@code Upgrade} is ignored (RFC 9110 §7.8). */
    public boolean requestsUpgrade() {
        return requestsUpgrade;
    }

    /** Whether the header's value equals {@code lower}, ignoring case. */
    public boolean valueIs(int field, byte[] lower) {
        return Octets.equalsIgnoreCase(buffer, valueStart(field), valueEnd(field), lower);
    }

    /** -1 when there is none. */
    public long contentLength() {
        return contentLength;
    }

    public boolean chunked() {
        return chunked;
    }

    /** {@code Connection: close}. */
    public boolean close() {
        return close;
    }

    /** {@code Connection: keep-alive}. */
    public boolean keepAlive() {
        return keepAlive;
    }

    /** Whether {@code Connection} marks this header as hop-by-hop. */
    public boolean isNamedByConnection(int field) {
        if (!connectionNamesHeaders || known(field) != KnownHeader.OTHER) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (known(i) == KnownHeader.CONNECTION && names(i, field)) {
                return true;
            }
        }
        return false;
    }

    private boolean names(int connection, int field) {
        int end = valueEnd(connection);
        int from = valueStart(connection);
        while (from < end) {
            int to = from;
            while (to < end && !isSeparator(buffer[to])) {
                to++;
            }
            if (to - from == nameEnd(field) - nameStart(field) && sameText(from, nameStart(field), to - from)) {
                return true;
            }
            from = to + 1;
        }
        return false;
    }

    private boolean sameText(int one, int other, int length) {
        for (int i = 0; i < length; i++) {
            if (Octets.lower(buffer[one + i]) != Octets.lower(buffer[other + i])) {
                return false;
            }
        }
        return true;
    }
}
