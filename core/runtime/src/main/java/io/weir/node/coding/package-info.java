/** Encoders and decoders of content codings, such as gzip. */
@NullMarked
package io.weir.node.coding;

import org.jspecify.annotations.NullMarked;
