package io.weir.node.billing;

import io.weir.node.usage.PlanCounts;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The days for which a revoked customer pays no fee: those after the day of the revocation, and before the day on which it ends. A
 * revocation that still holds is read from the list of revocations. One that ends leaves marks among the customer's counts. Pure.
 *
 * @param since the day of the revocation that still holds
 */
record RevokedDays(Optional<LocalDate> since) {
    static final RevokedDays NONE = new RevokedDays(Optional.empty());
    /** Part of the stored format: the plan under which the days are marked. No plan has this name, so earlier releases ignore it. */
    static final String PLAN = "@revoked";

    /** No open month is older. */
    private static final int MAX_MONTHS = 12;

    /** @param millis as {@code Revocations.revokedAtMillis} returns it */
    static RevokedDays sinceMillis(long millis) {
        return millis == Long.MIN_VALUE
                ? NONE
                : new RevokedDays(Optional.of(LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC)));
    }

    /** The marks for a revocation that ends on this day. It does no harm to write them twice. */
    PlanCounts.Additions marks(String customer, LocalDate end) {
        PlanCounts.Additions marks = new PlanCounts.Additions();
        LocalDate oldest = end.minusMonths(MAX_MONTHS);
        for (LocalDate day = end.minusDays(1); has(day) && day.isAfter(oldest); day = day.minusDays(1)) {
            marks.enter(day, customer, PLAN);
        }
        return marks;
    }

    /** Each as the bit of its number. */
    int in(YearMonth month, PlanCounts marked) {
        int days = 0;
        for (int day = 1; day <= month.lengthOfMonth(); day++) {
            days |= marked.enteredOn(day) > 0 || has(month.atDay(day)) ? 1 << day : 0;
        }
        return days;
    }

    private boolean has(LocalDate day) {
        return since.filter(day::isAfter).isPresent();
    }
}
