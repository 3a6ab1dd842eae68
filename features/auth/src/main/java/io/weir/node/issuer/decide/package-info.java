/** Reads token requests, and decides when signing keys are added, used and removed. */
@NullMarked
package io.weir.node.issuer.decide;

import org.jspecify.annotations.NullMarked;
