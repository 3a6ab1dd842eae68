/** The server of the admin API: authentication, roles, routing, responses. Each feature registers its own resource. Start with {@code AdminApi}. */
@NullMarked
package io.weir.node.admin;

import org.jspecify.annotations.NullMarked;
