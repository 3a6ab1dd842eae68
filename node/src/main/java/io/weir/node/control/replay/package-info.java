/**
 * Cluster-wide replay detection for signed requests: every node stores marks and a majority decides. Start with {@link
 * io.weir.node.control.replay.ReplayAgent}; the decision logic is in {@code decide.signature}.
 */
@NullMarked
package io.weir.node.control.replay;

import org.jspecify.annotations.NullMarked;
