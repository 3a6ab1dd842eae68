/** When a token is sent and renewed. */
@NullMarked
package io.weir.node.credentials.decide;

import org.jspecify.annotations.NullMarked;
