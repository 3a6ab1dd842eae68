/** Shared utilities for JSON trees. */
@NullMarked
package io.weir.config.json;

import org.jspecify.annotations.NullMarked;
