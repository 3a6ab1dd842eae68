/**
 * Translates requests to the backend's API version and responses back, using the rules in {@code io.weir.config.adapt}.
 * Start with {@link io.weir.node.filter.adapt.AdaptFilter}.
 */
@NullMarked
package io.weir.node.filter.adapt;

import org.jspecify.annotations.NullMarked;
