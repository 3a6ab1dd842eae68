/** Messages between nodes: sealed records, serialized as CBOR by Jackson. Start with {@link ClusterMessage}. */
@NullMarked
package io.weir.protocol.cluster;

import org.jspecify.annotations.NullMarked;
