/** Files and threads for all features. */
@NullMarked
package io.weir.node.support;

import org.jspecify.annotations.NullMarked;
