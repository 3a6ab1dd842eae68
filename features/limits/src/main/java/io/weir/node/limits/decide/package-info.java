/** The lease protocol of rate limits ({@code docs/dev/limits.md}). No IO or clocks: the caller supplies the time. */
@NullMarked
package io.weir.node.limits.decide;

import org.jspecify.annotations.NullMarked;
