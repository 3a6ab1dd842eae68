/** What requests of GraphQL ask for, and whether that is too much. Pure. Open {@link io.weir.policy.graphql.decide.QueryLimits} first. */
@NullMarked
package io.weir.policy.graphql.decide;

import org.jspecify.annotations.NullMarked;
