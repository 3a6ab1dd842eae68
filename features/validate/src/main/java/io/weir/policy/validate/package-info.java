/** The policy {@code validate}. Start with {@code ValidateModule}. */
@NullMarked
package io.weir.policy.validate;

import org.jspecify.annotations.NullMarked;
