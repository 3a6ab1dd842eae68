/** Runs the request path of a new node on a private gateway, so that the JVM has compiled it before traffic comes. Start with {@code WarmUp}. */
@NullMarked
package io.weir.node.warmup;

import org.jspecify.annotations.NullMarked;
