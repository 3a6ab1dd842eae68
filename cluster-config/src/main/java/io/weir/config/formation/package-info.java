/**
 * Node settings (HOCON): read once at start.
 */
@NullMarked
package io.weir.config.formation;

import org.jspecify.annotations.NullMarked;
