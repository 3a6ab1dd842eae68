/** The customer portal: its page and JSON API as the target of a route, and sign-ups in the admin API. */
@NullMarked
package io.weir.node.portal;

import org.jspecify.annotations.NullMarked;
