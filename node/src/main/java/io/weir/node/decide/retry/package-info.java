/** Retry decisions and budgets. Pure. Start with {@code RetryRules}. */
@NullMarked
package io.weir.node.decide.retry;

import org.jspecify.annotations.NullMarked;
