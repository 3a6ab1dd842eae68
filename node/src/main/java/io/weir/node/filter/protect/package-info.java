/**
 * Filters that reject or limit requests regardless of identity. Depends on {@code state} and {@code decide}. Start with
 * {@link io.weir.node.filter.protect.CorsFilter}.
 */
@NullMarked
package io.weir.node.filter.protect;

import org.jspecify.annotations.NullMarked;
