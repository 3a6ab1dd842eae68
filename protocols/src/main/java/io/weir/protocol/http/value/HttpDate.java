package io.weir.protocol.http.value;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** HTTP dates (RFC 9110 §5.6.7), including the two obsolete formats, as epoch seconds. */
public final class HttpDate {
    /** Absent or invalid. */
    public static final long NONE = Long.MIN_VALUE;

    private static final int LEAP = 60;

    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");

    private static final List<String> DAYS =
            List.of("sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday");

    private static final DateTimeFormatter FORM = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private HttpDate() {}

    /** Formats as IMF-fixdate: {@code Sun, 06 Nov 1994 08:49:37 GMT}. */
    public static String format(long seconds) {
        return FORM.format(Instant.ofEpochSecond(seconds));
    }

    /**
     * Strict, except that names are case-insensitive (RFC 9111 §4.2).
     *
     * @param nowSeconds resolves two-digit years
     */
    public static long parse(String text, long nowSeconds) {
        String[] parts = text.strip().split(" ", -1);
        try {
            if (parts.length == 6 && isZone(parts[5]) && isDay(parts[0], ",", 3)) {
                return of(number(parts[1], 2), parts[2], number(parts[3], 4), parts[4]);
            }
            if (parts.length == 4 && isZone(parts[3]) && isDay(parts[0], ",", 9)) {
                return rfc850(parts[1].split("-", -1), parts[2], nowSeconds);
            }
            return isDay(parts[0], "", 3) ? asctime(parts) : NONE;
        } catch (IllegalArgumentException | DateTimeException malformed) {
            return NONE;
        }
    }

    private static boolean isZone(String text) {
        return text.equalsIgnoreCase("GMT");
    }

    /** @param letters 3 for abbreviations, otherwise the maximum length */
    private static boolean isDay(String text, String end, int letters) {
        String name = text.toLowerCase(Locale.ROOT);
        for (String day : DAYS) {
            String wanted = letters == 3 ? day.substring(0, 3) : day;
            if (name.equals(wanted + end)) {
                return true;
            }
        }
        return false;
    }

    /** {@code Sun Nov  6 08:49:37 1994}: a day of one digit has a space before it. */
    private static long asctime(String[] parts) {
        boolean spaced = parts.length == 6 && parts[2].isEmpty();
        if (parts.length != 5 && !spaced) {
            return NONE;
        }
        int at = spaced ? 3 : 2;
        return of(number(parts[at], spaced ? 1 : 2), parts[1], number(parts[at + 2], 4), parts[at + 1]);
    }

    /** {@code Sunday, 06-Nov-94}. A date more than 50 years ahead belongs to the previous century. */
    private static long rfc850(String[] date, String time, long nowSeconds) {
        if (date.length != 3) {
            return NONE;
        }
        int thisYear = LocalDate.ofEpochDay(Math.floorDiv(nowSeconds, 86_400L)).getYear();
        int year = thisYear - thisYear % 100 + number(date[2], 2);
        return of(number(date[0], 2), date[1], year > thisYear + 50 ? year - 100 : year, time);
    }

    private static long of(int day, String month, int year, String time) {
        int number = MONTHS.indexOf(month.toLowerCase(Locale.ROOT)) + 1;
        String[] clock = time.split(":", -1);
        if (clock.length != 3) {
            return NONE;
        }
        int second = number(clock[2], 2);
        LocalTime at = LocalTime.of(number(clock[0], 2), number(clock[1], 2), second == LEAP ? LEAP - 1 : second);
        return LocalDate.of(year, number, day).toEpochSecond(at, ZoneOffset.UTC);
    }

    private static int number(String text, int digits) {
        if (text.length() != digits) {
            throw new IllegalArgumentException(text);
        }
        int value = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                throw new IllegalArgumentException(text);
            }
            value = value * 10 + digit;
        }
        return value;
    }
}
