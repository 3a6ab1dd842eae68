/** Rewrites message heads by templates. Start with {@code RewriteFilter}. */
@NullMarked
package io.weir.node.rewrite;

import org.jspecify.annotations.NullMarked;
