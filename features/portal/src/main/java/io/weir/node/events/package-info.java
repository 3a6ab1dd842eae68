/** Events about consumers, their keys and their limits: the feed, and signed webhooks. */
@NullMarked
package io.weir.node.events;

import org.jspecify.annotations.NullMarked;
