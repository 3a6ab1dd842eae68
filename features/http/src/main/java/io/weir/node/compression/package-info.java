/** Streaming compression of responses, and decompression of requests. Start with {@code CompressFilter}. */
@NullMarked
package io.weir.node.compression;

import org.jspecify.annotations.NullMarked;
