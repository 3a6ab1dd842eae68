/** Small state that all nodes share: {@code ReplicatedValue} for one value, {@code SharedEntries} for a map. */
@NullMarked
package io.weir.node.control.shared;

import org.jspecify.annotations.NullMarked;
