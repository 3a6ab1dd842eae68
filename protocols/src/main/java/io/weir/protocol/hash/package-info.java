/** Shared hash functions. Depends only on the JDK. */
@NullMarked
package io.weir.protocol.hash;

import org.jspecify.annotations.NullMarked;
