/** Quotas: their counts are in the log, and nodes admit on credit. */
@NullMarked
package io.weir.node.quotas;

import org.jspecify.annotations.NullMarked;
