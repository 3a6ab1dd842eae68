/** Bans of addresses and identities over the cluster. Start with {@code BansModule}. */
@NullMarked
package io.weir.node.bans;

import org.jspecify.annotations.NullMarked;
