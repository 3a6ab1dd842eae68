/** What the warm-up runs, and when it has done enough. */
@NullMarked
package io.weir.node.warmup.decide;

import org.jspecify.annotations.NullMarked;
