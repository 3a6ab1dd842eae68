/**
 * The sessions of release 0.7.0. Its protocol runs while a member has that release, and its assignments are taken over at their next use.
 * Start with {@link FormerSessions}.
 */
@NullMarked
package io.weir.node.sessions.former;

import org.jspecify.annotations.NullMarked;
