/** The policy {@code ext-authz}. Start with {@code ExtAuthzFilter}. */
@NullMarked
package io.weir.node.auth.external;

import org.jspecify.annotations.NullMarked;
