/** Wiring, settings, command line and main. May depend on any package; none depends on it. */
@NullMarked
package io.weir.node.app;

import org.jspecify.annotations.NullMarked;
