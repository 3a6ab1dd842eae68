/** The actor system: forming, joining and leaving the cluster, and its TLS. Start with {@code Membership}. */
@NullMarked
package io.weir.node.membership;

import org.jspecify.annotations.NullMarked;
