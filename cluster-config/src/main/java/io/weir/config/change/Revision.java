package io.weir.config.change;

import java.time.Instant;

/**
 * One version of the cluster's configuration.
 *
 * @param number starts at 1; 0 means no configuration yet
 * @param hash lower-case hex SHA-256 of the canonical form
 * @param instant when it was proposed, by the writer's clock
 * @param author e.g. {@code admin} or a node name
 */
public record Revision(long number, String hash, Instant instant, String author) {}
