/** What the data plane shares with features: the snapshot, its plans, and the record of an exchange. Start with {@code Snapshot}. */
@NullMarked
package io.weir.node.state;

import org.jspecify.annotations.NullMarked;
