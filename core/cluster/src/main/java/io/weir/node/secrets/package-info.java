/** Reads, encrypts and stores secrets. Start with {@code LocalSecrets} and {@code ClusterVault}. */
@NullMarked
package io.weir.node.secrets;

import org.jspecify.annotations.NullMarked;
