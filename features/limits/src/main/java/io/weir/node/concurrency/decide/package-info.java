/** Slots, queues and their protocol ({@code docs/dev/concurrency.md}). Start with {@code SlotNode}. The caller supplies the time. */
@NullMarked
package io.weir.node.concurrency.decide;

import org.jspecify.annotations.NullMarked;
