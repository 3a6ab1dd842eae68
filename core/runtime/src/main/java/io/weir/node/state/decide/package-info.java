/** Look-ups that a snapshot contains: server names, and locations to rewrite. No IO or clocks. */
@NullMarked
package io.weir.node.state.decide;

import org.jspecify.annotations.NullMarked;
