/** The admin resources for explain and what-if. The data plane runs the requests. */
@NullMarked
package io.weir.node.explain;

import org.jspecify.annotations.NullMarked;
