/** Checks that nothing in a node keeps growing while all that it serves is replaced ({@code docs/dev/soak.md}). */
@NullMarked
package io.weir.node.soak;

import org.jspecify.annotations.NullMarked;
