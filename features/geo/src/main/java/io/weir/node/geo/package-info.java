/** Countries and networks of client addresses. Start with {@code GeoModule}. */
@NullMarked
package io.weir.node.geo;

import org.jspecify.annotations.NullMarked;
