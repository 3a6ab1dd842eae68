/** Route filters and the compiler from configuration to snapshot. Depends on {@code state} and {@code decide}. */
@NullMarked
package io.weir.node.filter;

import org.jspecify.annotations.NullMarked;
