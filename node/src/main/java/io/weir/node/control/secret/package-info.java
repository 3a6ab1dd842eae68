/** Reads, encrypts and stores secrets. Depends on {@code state}. Start with {@link io.weir.node.control.secret.LocalSecrets}. */
@NullMarked
package io.weir.node.control.secret;

import org.jspecify.annotations.NullMarked;
