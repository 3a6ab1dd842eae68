/**
 * Authentication. Depends on {@code state} and {@code decide}. Start with {@link
 * io.weir.node.filter.auth.AuthenticateFilter}; each kind of credential has an {@link
 * io.weir.node.filter.auth.Authenticator}.
 */
@NullMarked
package io.weir.node.filter.auth;

import org.jspecify.annotations.NullMarked;
