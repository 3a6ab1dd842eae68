/**
 * The actor system: forming, joining and leaving the cluster. Depends on {@code state} and the node settings. Start
 * with {@link Membership}.
 */
@NullMarked
package io.weir.node.control.membership;

import org.jspecify.annotations.NullMarked;
