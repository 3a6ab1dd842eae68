/** Authentication and authorization decisions. Pure. */
@NullMarked
package io.weir.node.auth.decide;

import org.jspecify.annotations.NullMarked;
