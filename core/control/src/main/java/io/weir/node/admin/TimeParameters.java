package io.weir.node.admin;

import io.weir.config.parse.Units;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/** Reads the query parameters {@code from}, {@code to} and {@code zone} of reports. */
public final class TimeParameters {
    private static final Instant LATEST = Instant.parse("9999-12-31T00:00:00Z");

    private TimeParameters() {}

    /** Reads a time, a date in {@code zone}, or how long ago. */
    public static Instant time(String field, String text, Instant now, ZoneId zone) {
        try {
            Optional<Duration> ago = text.equals("now")
                    ? Optional.of(Duration.ZERO)
                    : text.matches("-?\\d{1,4}d")
                            ? Optional.of(Duration.parse("P" + text).abs())
                            : Units.duration(text.replaceFirst("^-", ""));
            // A plus sign that was not percent-encoded arrives as a space.
            Instant time = ago.map(now::minus)
                    .orElseGet(() -> text.contains("T")
                            ? OffsetDateTime.parse(text.replace(' ', '+')).toInstant()
                            : LocalDate.parse(text).atStartOfDay(zone).toInstant());
            if (!time.isBefore(Instant.EPOCH) && time.isBefore(LATEST)) {
                return time;
            }
        } catch (DateTimeException _) {
            // Reported below.
        }
        throw AdminException.badRequest(
                field,
                "\"" + text + "\" is not a time.",
                "a time such as 2026-12-01T14:00:00Z, a date, or how long ago, such as 24h");
    }

    /** The parameter {@code zone}, or else the offset of {@code from}, or of {@code to}. */
    public static ZoneId zone(AdminRequest call) {
        Optional<String> zone = call.query("zone").map(text -> text.replace(' ', '+'));
        try {
            return zone.map(ZoneId::of)
                    .or(() -> call.query("from").or(() -> call.query("to")).flatMap(TimeParameters::offset))
                    .orElse(ZoneOffset.UTC);
        } catch (DateTimeException _) {
            throw AdminException.invalidValue("zone", zone.orElse(""), "a time zone such as Europe/Berlin or +06:00");
        }
    }

    private static Optional<ZoneId> offset(String time) {
        try {
            return Optional.of(OffsetDateTime.parse(time.replace(' ', '+')).getOffset());
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }
}
