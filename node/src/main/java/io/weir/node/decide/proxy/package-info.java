/** HAProxy's PROXY protocol, versions 1 and 2. Pure. Start with {@link ProxyHeaderReader}. */
@NullMarked
package io.weir.node.decide.proxy;

import org.jspecify.annotations.NullMarked;
