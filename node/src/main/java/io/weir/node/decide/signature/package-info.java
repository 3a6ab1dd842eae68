/**
 * Checks request signatures against a policy: structured fields (RFC 9651), HTTP message signatures (RFC 9421), body
 * digests (RFC 9530) and the older draft-cavage. Pure; keys are handled elsewhere. Start with {@link
 * io.weir.node.decide.signature.SignatureInput}.
 */
@NullMarked
package io.weir.node.decide.signature;

import org.jspecify.annotations.NullMarked;
