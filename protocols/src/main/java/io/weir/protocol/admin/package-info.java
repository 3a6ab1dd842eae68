/** Admin API responses, one record each. Depends only on the JDK and Jackson annotations. */
@NullMarked
package io.weir.protocol.admin;

import org.jspecify.annotations.NullMarked;
