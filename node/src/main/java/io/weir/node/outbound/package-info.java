/**
 * HTTP calls from filters to identity providers and auth servers. Depends only on {@code state}. Start with {@link
 * io.weir.node.outbound.OutboundCalls}.
 */
@NullMarked
package io.weir.node.outbound;

import org.jspecify.annotations.NullMarked;
