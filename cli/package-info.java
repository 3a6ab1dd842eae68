/**
 * The commands that operate a running cluster. A client of the admin API only. Start with {@link Cli}.
 *
 * <p>Start-up time matters here: {@code weir status} must not load an {@code ObjectMapper} or {@code java.net.http}.
 */
@NullMarked
package io.weir.cli;

import org.jspecify.annotations.NullMarked;
