/** The target {@code token-endpoint}: issues OAuth 2 access tokens for the API keys of consumers, and keeps the signing keys. */
@NullMarked
package io.weir.node.issuer;

import org.jspecify.annotations.NullMarked;
