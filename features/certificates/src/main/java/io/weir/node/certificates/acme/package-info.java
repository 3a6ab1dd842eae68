/** Orders and renews certificates (RFC 8555), on one node for the whole cluster. Start with {@code OrderScheduler}. */
@NullMarked
package io.weir.node.certificates.acme;

import org.jspecify.annotations.NullMarked;
