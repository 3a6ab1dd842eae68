/** Per-loop resources: timers, counters and scratch buffers. Start with {@link LoopContext}. */
@NullMarked
package io.weir.node.dataplane.loop;

import org.jspecify.annotations.NullMarked;
