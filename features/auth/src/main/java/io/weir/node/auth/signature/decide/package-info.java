/**
 * Checks request signatures against a policy: structured fields (RFC 9651), HTTP message signatures (RFC 9421), body
 * digests (RFC 9530) and the older draft-cavage. Pure; keys are handled elsewhere. Start with {@code
 * SignatureInput}.
 */
@NullMarked
package io.weir.node.auth.signature.decide;

import org.jspecify.annotations.NullMarked;
