/** Converts messages between API versions with compiled rules. Pure. Start with {@link io.weir.config.adapt.AdaptationChain}. */
@NullMarked
package io.weir.config.adapt;

import org.jspecify.annotations.NullMarked;
