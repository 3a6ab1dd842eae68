/** How a feature becomes part of a node. */
@NullMarked
package io.weir.node.feature;

import org.jspecify.annotations.NullMarked;
