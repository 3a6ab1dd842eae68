/** The membership of edge nodes. Pure; the caller supplies the time. Start with {@code LinkState} and {@code RosterState}. */
@NullMarked
package io.weir.node.cluster.decide;

import org.jspecify.annotations.NullMarked;
