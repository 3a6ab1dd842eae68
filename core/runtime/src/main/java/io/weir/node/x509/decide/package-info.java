/** The names, keys and expiry of certificates. */
@NullMarked
package io.weir.node.x509.decide;

import org.jspecify.annotations.NullMarked;
