/** Retries, the PROXY protocol, and the choice of a certificate for a ClientHello. No IO or clocks. */
@NullMarked
package io.weir.node.dataplane.decide;

import org.jspecify.annotations.NullMarked;
