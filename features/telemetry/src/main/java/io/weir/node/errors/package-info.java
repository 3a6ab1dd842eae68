/** Groups failed requests, and keeps the groups on every node. */
@NullMarked
package io.weir.node.errors;

import org.jspecify.annotations.NullMarked;
