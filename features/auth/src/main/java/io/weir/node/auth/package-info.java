/** Authentication and authorization. Start with {@code AuthenticateFilter}; each kind of credential has an {@code Authenticator}. */
@NullMarked
package io.weir.node.auth;

import org.jspecify.annotations.NullMarked;
