/** The time for which a node without revocations accepts credentials: its record on disk, its reports, and its extension. */
@NullMarked
package io.weir.node.isolation;

import org.jspecify.annotations.NullMarked;
