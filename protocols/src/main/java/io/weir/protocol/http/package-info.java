/**
 * HTTP values: heads, header names, problems and rate limit headers. No I/O; depends only on the JDK. Start with {@link
 * RequestHead}.
 */
@NullMarked
package io.weir.protocol.http;

import org.jspecify.annotations.NullMarked;
