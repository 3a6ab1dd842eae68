package io.weir.node.budget;

import java.time.Instant;
import java.util.function.UnaryOperator;

/** Remembers the end of the current period, so that requests need no calendar. Thread-safe. */
final class CurrentPeriod {
    private final UnaryOperator<Instant> calendar;
    private volatile Known known = new Known(Instant.MAX, Instant.MAX);

    private record Known(Instant from, Instant end) {}

    /** @param calendar gives the end of the period that has an instant */
    CurrentPeriod(UnaryOperator<Instant> calendar) {
        this.calendar = calendar;
    }

    Instant end(Instant now) {
        Known period = known;
        if (now.isBefore(period.from) || !now.isBefore(period.end)) {
            period = new Known(now, calendar.apply(now));
            known = period;
        }
        return period.end;
    }
}
