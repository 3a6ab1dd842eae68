/**
 * Orders certificates from ACME servers (RFC 8555), on one node for the whole cluster. Depends on {@code state}, {@code
 * decide} and the certificate and secret stores, and is the only user of acme4j. Start with {@link
 * io.weir.node.control.acme.AcmeOrders}.
 */
@NullMarked
package io.weir.node.control.acme;

import org.jspecify.annotations.NullMarked;
