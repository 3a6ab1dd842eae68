/** Quotas as release 0.3.0 counts them. */
@NullMarked
package io.weir.node.upgrade.decide;

import org.jspecify.annotations.NullMarked;
