/** Who can reach which route, and who gains access through a change. Pure. */
@NullMarked
package io.weir.config.access;

import org.jspecify.annotations.NullMarked;
