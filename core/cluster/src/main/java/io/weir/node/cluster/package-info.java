/** What features use to work across nodes: members, calls, shared entries, replicated values and periodic work. */
@NullMarked
package io.weir.node.cluster;

import org.jspecify.annotations.NullMarked;
