/**
 * The data directory as a whole: its problems for {@code weir status}, and {@code weir doctor --verify}. Each store protects its own files.
 * Start with {@code ClusterStorage}.
 */
@NullMarked
package io.weir.node.storage;

import org.jspecify.annotations.NullMarked;
