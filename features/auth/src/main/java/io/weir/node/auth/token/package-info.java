/** Credentials that involve other servers: tokens, OIDC logins and forward-auth. */
@NullMarked
package io.weir.node.auth.token;

import org.jspecify.annotations.NullMarked;
