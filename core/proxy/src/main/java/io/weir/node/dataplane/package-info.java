/** The data plane, which carries all traffic on Netty channels. Start with {@link DataPlane}. */
@NullMarked
package io.weir.node.dataplane;

import org.jspecify.annotations.NullMarked;
