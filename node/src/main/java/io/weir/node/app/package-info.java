/** The start of a node and of its modules, and the commands that need no cluster. May depend on any package; none depends on it. */
@NullMarked
package io.weir.node.app;

import org.jspecify.annotations.NullMarked;
