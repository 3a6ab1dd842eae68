/** Endpoints from DNS and from registrations. Start with {@code ClusterDns}. */
@NullMarked
package io.weir.node.discovery;

import org.jspecify.annotations.NullMarked;
