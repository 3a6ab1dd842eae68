/** The revisioned configuration: one writer has every node stage a revision and then activate it. Start with {@code ConfigControl}. */
@NullMarked
package io.weir.node.configuration;

import org.jspecify.annotations.NullMarked;
