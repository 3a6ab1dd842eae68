/** The policy {@code accel-redirect}, with which backends hand requests over to internal routes. */
@NullMarked
package io.weir.node.accel;

import org.jspecify.annotations.NullMarked;
