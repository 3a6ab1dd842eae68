/**
 * The admin API (Pekko HTTP). Depends on ports and protocols, never on actor internals or channels. Start with {@link
 * AdminApi}, which lists all endpoints.
 */
@NullMarked
package io.weir.node.admin;

import org.jspecify.annotations.NullMarked;
