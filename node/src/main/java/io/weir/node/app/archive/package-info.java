/** Rewrites classes once for each installation, so that a node starts with less work. */
@NullMarked
package io.weir.node.app.archive;

import org.jspecify.annotations.NullMarked;
