/**
 * Derives endpoint health from observations. Pure; the same data gives the same result on every node. Start with {@code
 * HealthStatus}.
 */
@NullMarked
package io.weir.node.health.decide;

import org.jspecify.annotations.NullMarked;
