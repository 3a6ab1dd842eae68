/**
 * Template-based rewriting of message heads, compiled on activation and expanded per exchange. Depends on decisions,
 * ports and the model. Start with {@link io.weir.node.filter.rewrite.RewriteFilter}.
 */
@NullMarked
package io.weir.node.filter.rewrite;

import org.jspecify.annotations.NullMarked;
