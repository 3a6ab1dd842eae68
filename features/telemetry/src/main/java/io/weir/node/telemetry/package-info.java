/**
 * Metrics, the access log and log formats. The only package that uses Kamon. Start with {@link
 * io.weir.node.telemetry.Telemetry}: loops count ({@link io.weir.node.telemetry.LoopRecorder}) and each scrape sums the
 * counts.
 */
@NullMarked
package io.weir.node.telemetry;

import org.jspecify.annotations.NullMarked;
