/** The interface between the node and policy modules. Start with {@code PolicyModule} and {@code FilterContext}. */
@NullMarked
package io.weir.policy.api;

import org.jspecify.annotations.NullMarked;
