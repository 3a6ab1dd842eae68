/** Finds the countries and networks of client addresses in databases of MaxMind's format. */
@NullMarked
package io.weir.node.geo;

import org.jspecify.annotations.NullMarked;
