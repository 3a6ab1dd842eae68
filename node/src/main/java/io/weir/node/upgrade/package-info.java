/**
 * Only for nodes and data of release 0.3.0, and deleted with the support for them. While a member is old, the shared state stays in
 * distributed data. Then it is moved into the log once. Start with {@code Upgrade}.
 */
@NullMarked
package io.weir.node.upgrade;

import org.jspecify.annotations.NullMarked;
