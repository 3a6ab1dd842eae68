/** The policy {@code request-id}. Start with {@code RequestIdModule}. */
@NullMarked
package io.weir.policy.requestid;

import org.jspecify.annotations.NullMarked;
