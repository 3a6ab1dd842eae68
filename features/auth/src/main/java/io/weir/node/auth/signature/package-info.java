/** Keys for verifying signed requests. */
@NullMarked
package io.weir.node.auth.signature;

import org.jspecify.annotations.NullMarked;
