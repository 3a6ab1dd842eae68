/** Runs the test classes of all modules in a few JVMs, for {@code ./weir test}. Start with {@link io.weir.suite.Suite}. */
@NullMarked
package io.weir.suite;

import org.jspecify.annotations.NullMarked;
