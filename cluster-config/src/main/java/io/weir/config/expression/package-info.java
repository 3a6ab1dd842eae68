/** CEL expressions over a request: their variables and cost limits. Start with {@link io.weir.config.expression.Expression}. */
@NullMarked
package io.weir.config.expression;

import org.jspecify.annotations.NullMarked;
