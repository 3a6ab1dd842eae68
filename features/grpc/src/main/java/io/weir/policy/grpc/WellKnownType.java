package io.weir.policy.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Types with a special JSON mapping. */
enum WellKnownType {
    /** Every other type. */
    NONE,
    ANY,
    TIMESTAMP,
    DURATION,
    FIELD_MASK,
    STRUCT,
    VALUE,
    LIST_VALUE,
    /** Wraps a scalar to make it optional. */
    WRAPPER;

    private static final String PACKAGE = "google.protobuf.";
    private static final Map<String, WellKnownType> BY_NAME = Map.ofEntries(
            Map.entry("Any", ANY),
            Map.entry("Timestamp", TIMESTAMP),
            Map.entry("Duration", DURATION),
            Map.entry("FieldMask", FIELD_MASK),
            Map.entry("Struct", STRUCT),
            Map.entry("Value", VALUE),
            Map.entry("ListValue", LIST_VALUE),
            Map.entry("DoubleValue", WRAPPER),
            Map.entry("FloatValue", WRAPPER),
            Map.entry("Int64Value", WRAPPER),
            Map.entry("UInt64Value", WRAPPER),
            Map.entry("Int32Value", WRAPPER),
            Map.entry("UInt32Value", WRAPPER),
            Map.entry("BoolValue", WRAPPER),
            Map.entry("StringValue", WRAPPER),
            Map.entry("BytesValue", WRAPPER));

    static WellKnownType of(Descriptor type) {
        String name = type.getFullName();
        return name.startsWith(PACKAGE) ? BY_NAME.getOrDefault(name.substring(PACKAGE.length()), NONE) : NONE;
    }

    /** Whether its JSON form is a string, so that a parameter can carry it. */
    boolean isText() {
        return this == TIMESTAMP || this == DURATION || this == FIELD_MASK;
    }

    /** The text form of {@code google.protobuf.FieldMask}: comma-separated paths in lower camel case. */
    static final class MaskText {
        private MaskText() {}

        /** Null if a path would not survive a round trip. */
        static @Nullable List<String> paths(String text) {
            List<String> paths = new ArrayList<>();
            for (String path : text.isEmpty() ? new String[0] : text.split(",", -1)) {
                if (path.isEmpty() || path.indexOf('_') >= 0) {
                    return null;
                }
                StringBuilder snake = new StringBuilder(path.length() + 8);
                for (int i = 0; i < path.length(); i++) {
                    char c = path.charAt(i);
                    if (c >= 'A' && c <= 'Z') {
                        snake.append('_').append((char) (c | 0x20));
                    } else {
                        snake.append(c);
                    }
                }
                paths.add(snake.toString());
            }
            return paths;
        }

        /** Null if a path would not survive a round trip. */
        static @Nullable String text(List<String> paths) {
            StringBuilder text = new StringBuilder();
            for (String path : paths) {
                text.append(text.isEmpty() ? "" : ",");
                for (int i = 0; i < path.length(); i++) {
                    char c = path.charAt(i);
                    if (c >= 'A' && c <= 'Z') {
                        return null;
                    }
                    if (c != '_') {
                        text.append(c);
                        continue;
                    }
                    char next = ++i < path.length() ? path.charAt(i) : '_';
                    if (next < 'a' || next > 'z') {
                        return null;
                    }
                    text.append((char) (next & ~0x20));
                }
            }
            return text.toString();
        }
    }

    /** The text forms of {@code google.protobuf.Timestamp} and {@code Duration}. */
    static final class ProtoTimes {
        /** 0001-01-01T00:00:00Z and 9999-12-31T23:59:59Z. */
        private static final long FIRST_SECOND = -62_135_596_800L;

        private static final long LAST_SECOND = 253_402_300_799L;
        private static final long MAX_SECONDS = 315_576_000_000L;
        private static final int NANO_DIGITS = 9;
        private static final int SECOND_NANOS = 1_000_000_000;
        private static final int DATE_AND_TIME = "0001-01-01T00:00:00".length();

        private ProtoTimes() {}

        /** Seconds and nanoseconds, which have the same sign in a duration. */
        record Moment(long seconds, int nanos) {
            boolean isTimestamp() {
                return seconds >= FIRST_SECOND && seconds <= LAST_SECOND && nanos >= 0 && nanos < SECOND_NANOS;
            }

            boolean isDuration() {
                boolean oneSign = seconds == 0 || nanos == 0 || seconds < 0 == nanos < 0;
                return Math.abs(seconds) <= MAX_SECONDS && Math.abs(nanos) < SECOND_NANOS && oneSign;
            }
        }

        /** Parses RFC 3339 with any offset; null if invalid. */
        static @Nullable Moment timestamp(String text) {
            // java.time accepts a time without seconds; RFC 3339 does not.
            if (text.length() <= DATE_AND_TIME || text.charAt(DATE_AND_TIME - 3) != ':') {
                return null;
            }
            try {
                Instant instant = OffsetDateTime.parse(text, DateTimeFormatter.ISO_OFFSET_DATE_TIME)
                        .toInstant();
                Moment moment = new Moment(instant.getEpochSecond(), instant.getNano());
                return moment.isTimestamp() ? moment : null;
            } catch (DateTimeException _) {
                return null;
            }
        }

        static String timestamp(Moment moment) {
            String time = DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                    LocalDateTime.ofEpochSecond(moment.seconds(), 0, ZoneOffset.UTC));
            return time + fraction(moment.nanos()) + 'Z';
        }

        /** Parses e.g. {@code -1.5s}; null if invalid. */
        static @Nullable Moment duration(String text) {
            boolean minus = text.startsWith("-");
            int start = minus ? 1 : 0;
            int end = text.length() - 1;
            if (end <= start || text.charAt(end) != 's') {
                return null;
            }
            int dot = text.indexOf('.');
            int whole = dot < 0 ? end : dot;
            int digits = dot < 0 ? 0 : end - dot - 1;
            if (whole == start || dot >= 0 && digits == 0 || digits > NANO_DIGITS || whole - start > 12) {
                return null;
            }
            long seconds = number(text, start, whole);
            long nanos = dot < 0 ? 0 : number(text, dot + 1, end);
            if (seconds < 0 || nanos < 0) {
                return null;
            }
            for (int i = digits; i < NANO_DIGITS; i++) {
                nanos *= 10;
            }
            Moment moment = minus ? new Moment(-seconds, (int) -nanos) : new Moment(seconds, (int) nanos);
            return moment.isDuration() ? moment : null;
        }

        private static long number(String text, int from, int to) {
            long value = 0;
            for (int i = from; i < to; i++) {
                char c = text.charAt(i);
                if (c < '0' || c > '9') {
                    return -1;
                }
                value = value * 10 + c - '0';
            }
            return value;
        }

        static String duration(Moment moment) {
            boolean minus = moment.seconds() < 0 || moment.nanos() < 0;
            return (minus ? "-" : "") + Math.abs(moment.seconds()) + fraction(Math.abs(moment.nanos())) + 's';
        }

        /** Three digits, six, or nine. */
        private static String fraction(int nanos) {
            if (nanos == 0) {
                return "";
            }
            String digits = String.valueOf(SECOND_NANOS + nanos).substring(1);
            if (nanos % 1_000_000 == 0) {
                return '.' + digits.substring(0, 3);
            }
            return '.' + (nanos % 1_000 == 0 ? digits.substring(0, 6) : digits);
        }
    }
}
