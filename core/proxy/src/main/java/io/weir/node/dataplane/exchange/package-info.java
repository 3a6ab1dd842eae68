/** The state machine of a request and its response. Start with {@code Exchange}. */
@NullMarked
package io.weir.node.dataplane.exchange;

import org.jspecify.annotations.NullMarked;
