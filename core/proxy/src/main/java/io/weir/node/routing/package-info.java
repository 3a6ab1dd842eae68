/** Compiles a configuration into a snapshot: routes, filter chains and endpoint tables. Start with {@code SnapshotCompiler}. */
@NullMarked
package io.weir.node.routing;

import org.jspecify.annotations.NullMarked;
