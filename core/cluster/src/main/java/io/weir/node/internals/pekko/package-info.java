/** All uses of private members, classes and actors of Pekko. Start with {@code PekkoInternals}. */
@NullMarked
package io.weir.node.internals.pekko;

import org.jspecify.annotations.NullMarked;
