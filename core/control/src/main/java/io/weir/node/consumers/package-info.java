/** Consumers that are stored in the log. Start with {@code StoredConsumers} for reads, and {@code ConsumerStore} for changes. */
@NullMarked
package io.weir.node.consumers;

import org.jspecify.annotations.NullMarked;
