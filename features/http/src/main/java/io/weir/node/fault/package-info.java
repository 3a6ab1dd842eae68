/** The policy {@code fault}. */
@NullMarked
package io.weir.node.fault;

import org.jspecify.annotations.NullMarked;
