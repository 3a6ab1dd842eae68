/** Helpers that several policies use: templates, claims, JSON sources, memory budgets. */
@NullMarked
package io.weir.policy.api.support;

import org.jspecify.annotations.NullMarked;
