/** The policy {@code transform}. Start with {@code TransformModule}. */
@NullMarked
package io.weir.policy.transform;

import org.jspecify.annotations.NullMarked;
