/** Assigns learned sessions to endpoints. Pure; the caller supplies the time. Start with {@code SessionTable}. */
@NullMarked
package io.weir.node.sessions.decide;

import org.jspecify.annotations.NullMarked;
