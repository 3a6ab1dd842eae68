/** The addresses of the names of endpoints. Start with {@code ClusterDns}. */
@NullMarked
package io.weir.node.control.dns;

import org.jspecify.annotations.NullMarked;
