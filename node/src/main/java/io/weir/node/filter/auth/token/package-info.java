/**
 * Credentials that involve other servers: tokens, OIDC logins and auth servers. Depends on {@code state}, {@code
 * decide} and the interfaces of {@code filter.auth}. Start with {@link io.weir.node.filter.auth.token.TokenValidator};
 * {@link io.weir.node.filter.auth.token.IdentityProviders} holds the keys and tokens that outlive revisions.
 */
@NullMarked
package io.weir.node.filter.auth.token;

import org.jspecify.annotations.NullMarked;
