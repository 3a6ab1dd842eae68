package io.weir.config.model;

import java.time.Duration;

/**
 * Client timeouts.
 *
 * @param head from the first byte of a request head to its last
 * @param idle a keep-alive connection without a request
 * @param body between two reads of a request body or two writes of a response
 */
public record ListenerTimeouts(Duration head, Duration idle, Duration body) {
    public static final ListenerTimeouts DEFAULT =
            new ListenerTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(75), Duration.ofSeconds(60));
}
