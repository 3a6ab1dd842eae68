package io.weir.node.alerts;

import io.weir.config.model.Alert;
import io.weir.config.model.EnumNames;
import io.weir.node.alerts.AlertSignals.Reading;
import io.weir.protocol.admin.AlertsReport;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The state of one rule with its notifications, and all decisions about them. Pure. Times are Unix milliseconds.
 *
 * @param deliveries the oldest first
 * @param history the latest first; release 0.2.0 does not store it */
record AlertState(Level level, long since, List<Delivery> deliveries, List<Firing> history) {
    AlertState {
        history = Objects.requireNonNullElse(history, List.of());
    }

    /** An attempt without a recorded result is repeated after this time, which is longer than any attempt. */
    static final Duration CLAIM = Duration.ofMinutes(1);

    private static final Duration GIVE_UP = Duration.ofDays(1);
    private static final long FIRST_RETRY_MILLIS = 5_000;
    private static final long MAX_RETRY_MILLIS = 300_000;
    private static final int MAX_DELIVERIES = 20;
    private static final int MAX_HISTORY = 10;

    /** @param to 0 while it fires */
    record Firing(long from, long to, String value) {}

    enum Level {
        OK,
        PENDING,
        FIRING
    }

    enum Status {
        PENDING,
        SENT,
        FAILED
    }

    /**
     * @param id the same in every attempt
     * @param receiver its position in the rule */
    record Notice(String id, long time, String event, String value, int receiver, String kind) {}

    record Delivery(Notice notice, Status status, int attempts, long due, String error) {
        /** @param failure empty if the attempt succeeded */
        Delivery after(String failure, long now) {
            if (failure.isEmpty()) {
                return new Delivery(notice, Status.SENT, attempts, 0, "");
            }
            long delay = Math.min(MAX_RETRY_MILLIS, FIRST_RETRY_MILLIS << Math.clamp(attempts - 1, 0, 10));
            return new Delivery(
                    notice,
                    now - notice.time() < GIVE_UP.toMillis() ? Status.PENDING : Status.FAILED,
                    attempts,
                    now + delay,
                    failure);
        }

        AlertsReport.Notification report() {
            return new AlertsReport.Notification(
                    Instant.ofEpochMilli(notice.time()).toString(),
                    notice.event(),
                    notice.kind(),
                    EnumNames.of(status),
                    attempts,
                    error);
        }
    }

    static AlertState initial(long now) {
        return new AlertState(Level.OK, now, List.of(), List.of());
    }

    AlertState observe(Alert rule, Reading reading, long now) {
        if (level == Level.FIRING) {
            return reading.met() ? this : notifying(Level.OK, rule, reading, now);
        }
        if (!reading.met() || isTooNew(rule.when(), now)) {
            return level == Level.OK ? this : new AlertState(Level.OK, now, deliveries, history);
        }
        long metSince = level == Level.PENDING ? since : now;
        return now - metSince >= rule.when().hold().toMillis()
                ? notifying(Level.FIRING, rule, reading, now)
                : new AlertState(Level.PENDING, metSince, deliveries, history);
    }

    /** A new rule waits for one window before it reports missing traffic, because its route may be just as new. */
    private boolean isTooNew(Alert.Condition when, long now) {
        return when.signal() == Alert.Signal.REQUESTS
                && !when.threshold().above()
                && level == Level.OK
                && deliveries.isEmpty()
                && now - since < when.window().toMillis();
    }

    private AlertState notifying(Level next, Alert rule, Reading reading, long now) {
        String event = next == Level.FIRING ? "firing" : "resolved";
        List<Delivery> all = new ArrayList<>(deliveries);
        for (int i = 0; i < rule.to().size(); i++) {
            // Two nodes that decide on the same state produce the same id.
            String id = Sha256.hex(rule.name() + " " + event + " " + since + " " + i)
                    .substring(0, 24);
            all.add(new Delivery(
                    new Notice(
                            id, now, event, reading.text(), i, rule.to().get(i).kind()),
                    Status.PENDING,
                    0,
                    now,
                    ""));
        }
        while (all.size() > MAX_DELIVERIES) {
            all.remove(surplus(all));
        }
        List<Firing> periods = new ArrayList<>(history);
        if (next == Level.FIRING) {
            periods.add(0, new Firing(now, 0, reading.text()));
        } else {
            periods.replaceAll(period -> period.to() == 0 ? new Firing(period.from(), now, period.value()) : period);
        }
        return new AlertState(
                next, now, all, periods.stream().limit(MAX_HISTORY).toList());
    }

    /** The oldest finished delivery, else the oldest. */
    private static Delivery surplus(List<Delivery> all) {
        return all.stream()
                .filter(delivery -> delivery.status() != Status.PENDING)
                .findFirst()
                .orElse(all.getFirst());
    }

    /** @param results the failure of each finished attempt by id, empty for a success */
    AlertState finished(Map<String, String> results, long now) {
        return changePending(delivery -> {
            String failure = results.get(delivery.notice().id());
            return failure == null ? delivery : delivery.after(failure, now);
        });
    }

    /**
     * Notices name their receivers by position, so they follow them when the list changes.
     *
     * @param earlier the receivers that the positions refer to; empty if unknown
     */
    AlertState withReceiversOf(Alert rule, List<Alert.Receiver> earlier) {
        return changePending(delivery -> {
            Notice notice = delivery.notice();
            int position = position(notice, earlier, rule.to());
            return position < 0
                    ? new Delivery(notice, Status.FAILED, delivery.attempts(), 0, "the receiver was removed")
                    : new Delivery(
                            new Notice(
                                    notice.id(),
                                    notice.time(),
                                    notice.event(),
                                    notice.value(),
                                    position,
                                    notice.kind()),
                            Status.PENDING,
                            delivery.attempts(),
                            delivery.due(),
                            delivery.error());
        });
    }

    /** A new receiver of the same kind in the same place counts as a correction of the old one. Returns -1 if there is none. */
    private static int position(Notice notice, List<Alert.Receiver> earlier, List<Alert.Receiver> current) {
        int old = notice.receiver();
        boolean changed = old < earlier.size() && !earlier.equals(current);
        if (changed && current.contains(earlier.get(old))) {
            return current.indexOf(earlier.get(old));
        }
        boolean stays = old < current.size()
                && current.get(old).kind().equals(notice.kind())
                && !(changed && earlier.contains(current.get(old)));
        return stays ? old : -1;
    }

    /** At most one for each receiver, so that "resolved" never overtakes "firing". */
    List<Notice> due(long now) {
        Map<Integer, Delivery> oldest = new TreeMap<>();
        deliveries.stream()
                .filter(delivery -> delivery.status() == Status.PENDING)
                .forEach(delivery -> oldest.putIfAbsent(delivery.notice().receiver(), delivery));
        return oldest.values().stream()
                .filter(delivery -> delivery.due() <= now)
                .map(Delivery::notice)
                .toList();
    }

    AlertState claimed(List<Notice> notices, long now) {
        return changePending(delivery -> notices.contains(delivery.notice())
                ? new Delivery(
                        delivery.notice(),
                        Status.PENDING,
                        delivery.attempts() + 1,
                        now + CLAIM.toMillis(),
                        delivery.error())
                : delivery);
    }

    private AlertState changePending(UnaryOperator<Delivery> change) {
        return new AlertState(
                level,
                since,
                deliveries.stream()
                        .map(delivery -> delivery.status() == Status.PENDING ? change.apply(delivery) : delivery)
                        .toList(),
                history);
    }

    /** @param measured empty until the deciding node has evaluated the rule; a firing alert then has the value that fired it */
    AlertsReport.Alert report(Alert rule, String measured) {
        String value = measured.isEmpty() && level == Level.FIRING ? valueAtStart() : measured;
        List<AlertsReport.Notification> latest =
                new ArrayList<>(deliveries.stream().map(Delivery::report).toList());
        Collections.reverse(latest);
        return new AlertsReport.Alert(
                rule.name(),
                rule.when().text(),
                EnumNames.of(level),
                time(since),
                value,
                latest,
                level == Level.OK ? "" : AlertText.summary(rule.when(), value),
                rule.description(),
                AlertText.subject(rule),
                history.stream()
                        .map(period -> new AlertsReport.Firing(time(period.from()), time(period.to()), period.value()))
                        .toList());
    }

    private String valueAtStart() {
        if (!history.isEmpty()) {
            return history.getFirst().value();
        }
        return deliveries.isEmpty()
                ? "not measured yet"
                : deliveries.getLast().notice().value();
    }

    private static String time(long millis) {
        return millis == 0 ? "" : Instant.ofEpochMilli(millis).toString();
    }
}
