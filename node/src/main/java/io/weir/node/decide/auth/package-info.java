/** Authentication and authorization decisions. Pure. */
@NullMarked
package io.weir.node.decide.auth;

import org.jspecify.annotations.NullMarked;
