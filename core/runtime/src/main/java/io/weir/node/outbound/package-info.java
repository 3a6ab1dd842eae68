/** HTTP calls to identity providers and other servers. Start with {@code OutboundCalls}. */
@NullMarked
package io.weir.node.outbound;

import org.jspecify.annotations.NullMarked;
