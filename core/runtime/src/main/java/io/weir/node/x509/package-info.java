/** What the node needs to know of any certificate: of clients, backends, listeners or other nodes. */
@NullMarked
package io.weir.node.x509;

import org.jspecify.annotations.NullMarked;
