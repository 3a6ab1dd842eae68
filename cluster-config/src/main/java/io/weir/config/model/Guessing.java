package io.weir.config.model;

import java.time.Duration;

/**
 * The number of failed logins allowed before throttling.
 *
 * @param failures per name and address, 1 to 10,000; the limits per name and per address are ten times that
 * @param per the period in which that many failures expire, from one second to one day
 */
public record Guessing(int failures, Duration per) {
    public static final Guessing DEFAULT = new Guessing(10, Duration.ofMinutes(1));
}
