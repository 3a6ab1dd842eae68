/** Runs the test classes of all modules in a few JVMs, for {@code ./weir test}. Start with {@link io.weir.node.suite.Suite}. */
@NullMarked
package io.weir.node.suite;

import org.jspecify.annotations.NullMarked;
