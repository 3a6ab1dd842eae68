/** What a node admits of a quota, and what it writes to the log. */
@NullMarked
package io.weir.node.quotas.decide;

import org.jspecify.annotations.NullMarked;
