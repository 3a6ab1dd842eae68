package io.weir.node.billing;

import io.weir.node.usage.PlanCounts;
import io.weir.protocol.admin.Bill;
import io.weir.protocol.hash.Sha256;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;

/**
 * Computes the lines of one customer. Pure.
 *
 * <p>The days with a plan are found backwards, from the plan that the customer has now and the changes since. So nothing is stored for a
 * customer that neither changes nor calls, and the changes of one day need no order, which the clocks of several nodes could not give.
 *
 * @param label the consumer's name in reports
 * @param counts by month and plan
 */
record Charges(
        Customer customer, String label, NavigableMap<YearMonth, Map<String, PlanCounts>> counts, RevokedDays revoked) {
    /** Part of the stored format: the plan under which the days are marked on which a restore has changed the customer. */
    static final String RESTORED = "@restored";

    private static final int ID_DIGITS = 24;

    /**
     * The days of a month with one plan, each as the bit of its number.
     *
     * @param any the customer had or used the plan at some time of the day
     * @param atEnd it had the plan when the day ended
     */
    private record Days(String plan, int any, int atEnd) {}

    /** Each day is charged once, for its most expensive plan. The included units are those of all days with a plan. */
    List<Bill.Line> lines(Tariff tariff) {
        Set<String> plans = new TreeSet<>(Set.of(customer.plan()));
        counts.tailMap(tariff.month()).values().forEach(ofMonth -> plans.addAll(ofMonth.keySet()));
        List<Days> held = plans.stream().map(plan -> days(plan, tariff)).toList();
        List<Bill.Line> lines = new ArrayList<>();
        for (Days own : held) {
            int charged = own.any;
            for (Days other : held) {
                charged &= ~takenBy(other, own, tariff);
            }
            PlanCounts used = counts(tariff.month(), own.plan);
            if (charged != 0 || used.requests() > 0) {
                long included = tariff.included(own.plan, own.any);
                lines.add(line(
                        tariff.month(),
                        tariff,
                        own.plan,
                        charged,
                        used.requests(),
                        used.units(),
                        included,
                        tariff.usage(own.plan, counts.getOrDefault(tariff.month(), Map.of()), included)));
            }
        }
        return lines;
    }

    /** The days on which the other plan comes first: by its fee, then as the last plan of the day, then by its name. */
    private static int takenBy(Days other, Days own, Tariff tariff) {
        int last = other.plan.compareTo(own.plan) < 0 ? other.atEnd | ~own.atEnd : other.atEnd & ~own.atEnd;
        return other.any & (tariff.dearerOn(other.plan, own.plan) | (last & ~tariff.dearerOn(own.plan, other.plan)));
    }

    private Days days(String plan, Tariff tariff) {
        boolean has = plan.equals(customer.plan());
        for (YearMonth later : counts.tailMap(tariff.month(), false).descendingKeySet()) {
            PlanCounts changes = counts(later, plan);
            for (int day = later.lengthOfMonth(); day > 0; day--) {
                has = hadBefore(has, changes, day) && !returnsOn(later.atDay(day), plan);
            }
        }
        PlanCounts own = counts(tariff.month(), plan);
        int any = 0;
        int atEnd = 0;
        for (int day = tariff.month().lengthOfMonth(); day > 0; day--) {
            atEnd |= has ? 1 << day : 0;
            any |= has || own.leftOn(day) > 0 || own.requestsOn(day) > 0 ? 1 << day : 0;
            has = hadBefore(has, own, day) && !returnsOn(tariff.month().atDay(day), plan);
        }
        any &= ~revoked.in(tariff.month(), counts(tariff.month(), RevokedDays.PLAN));
        return new Days(plan, any & tariff.offered().getOrDefault(plan, 0), atEnd);
    }

    /** Whether a restore on this day has given back a plan that the customer had left. */
    private boolean returnsOn(LocalDate date, String plan) {
        if (!isRestoredOn(date)) {
            return false;
        }
        for (LocalDate day = date.minusDays(1);
                !YearMonth.from(day).isBefore(counts.firstKey());
                day = day.minusDays(1)) {
            PlanCounts changes = counts(YearMonth.from(day), plan);
            long left = changes.leftOn(day.getDayOfMonth()) - changes.enteredOn(day.getDayOfMonth());
            if (left != 0 || isRestoredOn(day)) {
                return left > 0 && !isRestoredOn(day);
            }
        }
        return false;
    }

    private boolean isRestoredOn(LocalDate day) {
        return counts(YearMonth.from(day), RESTORED).enteredOn(day.getDayOfMonth()) > 0;
    }

    /** Also right if the customer was read before a change that is counted, or a restore has undone one. */
    private static boolean hadBefore(boolean hasAfter, PlanCounts changes, int day) {
        return (hasAfter ? 1 : 0) + changes.leftOn(day) - changes.enteredOn(day) > 0;
    }

    /**
     * The counts of a closed month that no bill has yet, at the prices of that month.
     *
     * @param billed the lines of the closed month, and then those of later bills that correct it
     */
    List<Bill.Line> corrections(YearMonth month, Tariff closed, List<Bill.Line> billed) {
        List<Bill.Line> lines = new ArrayList<>();
        counts.getOrDefault(closed.month(), Map.of()).forEach((plan, counted) -> {
            List<Bill.Line> ofPlan =
                    billed.stream().filter(line -> line.plan().equals(plan)).toList();
            long units = ofPlan.stream().mapToLong(Bill.Line::units).sum();
            if (counted.units() > units) {
                long requests = ofPlan.stream().mapToLong(Bill.Line::requests).sum();
                long included = ofPlan.isEmpty()
                        ? closed.included(plan, days(plan, closed).any)
                        : ofPlan.getFirst().included();
                BigDecimal usage = ofPlan.stream()
                        .map(line -> new BigDecimal(line.usage()))
                        .reduce(
                                closed.usage(plan, counts.getOrDefault(closed.month(), Map.of()), included),
                                BigDecimal::subtract)
                        .max(closed.zero());
                lines.add(line(
                        month,
                        closed,
                        plan,
                        0,
                        counted.requests() - requests,
                        counted.units() - units,
                        Math.max(0, included - units),
                        usage));
            }
        });
        return lines;
    }

    private PlanCounts counts(YearMonth month, String plan) {
        return counts.getOrDefault(month, Map.of()).getOrDefault(plan, PlanCounts.NONE);
    }

    /** @param days each as the bit of its number */
    private Bill.Line line(
            YearMonth month,
            Tariff tariff,
            String plan,
            int days,
            long requests,
            long units,
            long included,
            BigDecimal usage) {
        String corrects = tariff.month().equals(month) ? "" : tariff.month().toString();
        BigDecimal fee = tariff.fee(plan, days);
        return new Bill.Line(
                Sha256.hex(String.join("\0", month.toString(), customer.key(), plan, corrects))
                        .substring(0, ID_DIGITS),
                label,
                customer.name(),
                customer.email(),
                customer.externalId(),
                plan,
                corrects,
                Integer.bitCount(days),
                requests,
                units,
                included,
                fee.toPlainString(),
                usage.toPlainString(),
                fee.add(usage).toPlainString(),
                tariff.currency());
    }
}
