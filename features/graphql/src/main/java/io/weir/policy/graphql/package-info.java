/** The policy {@code graphql}. Start with {@code GraphqlModule}. */
@NullMarked
package io.weir.policy.graphql;

import org.jspecify.annotations.NullMarked;
