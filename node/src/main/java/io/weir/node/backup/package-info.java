/** Exports and restores the replicated log's entries and usage. The command line encrypts the file. Start with {@code ClusterBackup}. */
@NullMarked
package io.weir.node.backup;

import org.jspecify.annotations.NullMarked;
