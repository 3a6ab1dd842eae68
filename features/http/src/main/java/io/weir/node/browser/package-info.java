/** The policies {@code cors}, {@code csrf} and {@code security-headers}. */
@NullMarked
package io.weir.node.browser;

import org.jspecify.annotations.NullMarked;
