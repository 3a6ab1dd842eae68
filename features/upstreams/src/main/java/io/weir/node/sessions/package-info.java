/** Sticky sessions: cookies, and keys with a sharded owner. Start with {@code StickyFilter}. */
@NullMarked
package io.weir.node.sessions;

import org.jspecify.annotations.NullMarked;
