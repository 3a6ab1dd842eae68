/** Durable, revisioned configuration: a single writer has every node stage a revision and then activate it. */
@NullMarked
package io.weir.node.control.config;

import org.jspecify.annotations.NullMarked;
