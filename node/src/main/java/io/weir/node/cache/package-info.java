/** Purges, peers and the admin resource of the response cache. The cache itself is the module {@code features/cache}. */
@NullMarked
package io.weir.node.cache;

import org.jspecify.annotations.NullMarked;
