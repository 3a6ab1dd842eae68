/** State and interfaces shared by the data and control planes. Depends only on {@code decide}. Start with {@link Snapshot}. */
@NullMarked
package io.weir.node.state;

import org.jspecify.annotations.NullMarked;
