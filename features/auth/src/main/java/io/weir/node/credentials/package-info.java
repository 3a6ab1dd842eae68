/** Credentials with which the gateway authenticates to upstreams: fixed secrets, OAuth 2 tokens and AWS signatures. */
@NullMarked
package io.weir.node.credentials;

import org.jspecify.annotations.NullMarked;
