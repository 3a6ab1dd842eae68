/** What the clients of other servers need to call host names that the JDK rejects. */
@NullMarked
package io.weir.node.hosts;

import org.jspecify.annotations.NullMarked;
