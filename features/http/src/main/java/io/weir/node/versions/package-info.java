/** API versions side by side: adaptation of requests and responses, and who calls which version. Start with {@code AdaptFilter}. */
@NullMarked
package io.weir.node.versions;

import org.jspecify.annotations.NullMarked;
