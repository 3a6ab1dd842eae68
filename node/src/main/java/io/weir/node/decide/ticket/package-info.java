/** TLS ticket key rotation. Pure. Start with {@link io.weir.node.decide.ticket.TicketRing}. */
@NullMarked
package io.weir.node.decide.ticket;

import org.jspecify.annotations.NullMarked;
