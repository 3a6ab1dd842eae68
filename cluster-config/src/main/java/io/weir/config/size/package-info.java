/** Estimates the memory use of a configuration and guards against heap exhaustion. */
@NullMarked
package io.weir.config.size;

import org.jspecify.annotations.NullMarked;
