package io.weir.node.bans.decide;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * An entry of the log. It stays after its end, so that a repetition is known. Times are Unix milliseconds.
 *
 * @param times 1 for a first ban, and one more for each repetition
 * @param by the admin who added it; empty if the policy did
 * @param shadow whether it is only reported
 * @param routes where its last strikes came from. Version 2 of the format adds them; an entry of version 1 has none
 */
public record Ban(
        BanKey key,
        long since,
        long until,
        long forgetAt,
        int times,
        String reason,
        String by,
        boolean shadow,
        List<String> routes) {

    public Ban {
        routes = Objects.requireNonNullElse(routes, List.of());
    }

    public boolean holdsAt(long now) {
        return now < until;
    }

    public boolean manual() {
        return !by.isEmpty();
    }

    /** The bans that make room for new ones: ended ones, then those in shadow mode, then those of the largest policy that end first. An admin's ban stays. */
    public static List<Ban> toEvict(List<Ban> all, int count, long now) {
        Map<String, Long> sizes =
                all.stream().collect(Collectors.groupingBy(ban -> ban.key.policy(), Collectors.counting()));
        return all.stream()
                .filter(ban -> !ban.manual() || !ban.holdsAt(now))
                .sorted(Comparator.comparingInt((Ban ban) -> !ban.holdsAt(now) ? 0 : ban.shadow ? 1 : 2)
                        .thenComparingLong(ban -> -sizes.getOrDefault(ban.key.policy(), 0L))
                        .thenComparingLong(Ban::until))
                .limit(count)
                .toList();
    }
}
