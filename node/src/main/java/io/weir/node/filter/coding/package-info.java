/**
 * Streaming, bounded compression of responses and decompression of requests and backend responses. Start with {@link
 * io.weir.node.filter.coding.CompressFilter} and {@link io.weir.node.filter.coding.DecompressFilter}.
 */
@NullMarked
package io.weir.node.filter.coding;

import org.jspecify.annotations.NullMarked;
