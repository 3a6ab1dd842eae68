/** The gateway configuration as immutable records, without validation or I/O. Start with {@link GatewayConfig}. */
@NullMarked
package io.weir.config.model;

import org.jspecify.annotations.NullMarked;
