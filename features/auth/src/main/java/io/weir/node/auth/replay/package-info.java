/** Replay detection for signed requests: every node stores marks, and a majority decides. Start with {@code ClusterReplays}. */
@NullMarked
package io.weir.node.auth.replay;

import org.jspecify.annotations.NullMarked;
