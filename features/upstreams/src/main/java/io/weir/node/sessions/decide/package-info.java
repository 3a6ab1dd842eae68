/**
 * Assigns sticky sessions to endpoints, alike on all nodes. Pure; the caller supplies time and network. Start with {@link SessionNode}.
 */
@NullMarked
package io.weir.node.sessions.decide;

import org.jspecify.annotations.NullMarked;
