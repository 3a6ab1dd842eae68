/**
 * HTTP header values: structured fields, weights, media types, dates, percent-encoding and IP addresses. Pure
 * functions; depends only on the JDK.
 */
@NullMarked
package io.weir.protocol.http.value;

import org.jspecify.annotations.NullMarked;
