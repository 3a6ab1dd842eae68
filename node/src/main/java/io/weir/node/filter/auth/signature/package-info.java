/**
 * Keys for verifying signed requests. Depends on {@code state} and {@code decide}. Start with {@link
 * io.weir.node.filter.auth.signature.VerificationKey}; {@code decide.signature} builds the signature base.
 */
@NullMarked
package io.weir.node.filter.auth.signature;

import org.jspecify.annotations.NullMarked;
