/** Tests of features beside each other, on a real node. */
@NullMarked
package io.weir.node.combinations;

import org.jspecify.annotations.NullMarked;
