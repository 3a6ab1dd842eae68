/** A message between nodes that keeps the package under which it was released. */
@NullMarked
package io.weir.node.control.session;

import org.jspecify.annotations.NullMarked;
