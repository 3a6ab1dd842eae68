/** What Weir uses of libraries beyond their public API. {@code docs/dev/dependencies.md} lists each use. */
@NullMarked
package io.weir.node.internals;

import org.jspecify.annotations.NullMarked;
