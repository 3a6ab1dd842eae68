/** What is wrong now, the members, and the checks of {@code weir doctor}. Start with {@code StatusResource}. */
@NullMarked
package io.weir.node.status;

import org.jspecify.annotations.NullMarked;
