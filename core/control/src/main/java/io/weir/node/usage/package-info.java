/** Counts requests by minute, hour and day, copies the counts to all nodes, and reports on them (docs/reference/usage.md). */
@NullMarked
package io.weir.node.usage;

import org.jspecify.annotations.NullMarked;
