/** Configuration revisions and their differences. Pure. */
@NullMarked
package io.weir.config.change;

import org.jspecify.annotations.NullMarked;
