/** Policy modules from jars of the operator. Start with {@code Plugins}. */
@NullMarked
package io.weir.node.plugins;

import org.jspecify.annotations.NullMarked;
