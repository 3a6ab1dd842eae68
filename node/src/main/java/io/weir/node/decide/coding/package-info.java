/** Content coding negotiation. Pure. Start with {@link io.weir.node.decide.coding.AcceptEncoding}. */
@NullMarked
package io.weir.node.decide.coding;

import org.jspecify.annotations.NullMarked;
