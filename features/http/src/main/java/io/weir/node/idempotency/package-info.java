/** The policy {@code idempotency}: of the requests with one key, at most one reaches the backend. */
@NullMarked
package io.weir.node.idempotency;

import org.jspecify.annotations.NullMarked;
