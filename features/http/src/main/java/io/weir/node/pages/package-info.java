/** The policy {@code errors}: error pages of routes and listeners. */
@NullMarked
package io.weir.node.pages;

import org.jspecify.annotations.NullMarked;
