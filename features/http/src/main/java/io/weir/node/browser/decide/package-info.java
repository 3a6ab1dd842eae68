/** The settings and rules of the policies for browsers. */
@NullMarked
package io.weir.node.browser.decide;

import org.jspecify.annotations.NullMarked;
