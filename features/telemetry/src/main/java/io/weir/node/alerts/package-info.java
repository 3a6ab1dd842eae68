/** Evaluates alert rules on one node and delivers their notifications. Start with {@code ClusterAlerts}. */
@NullMarked
package io.weir.node.alerts;

import org.jspecify.annotations.NullMarked;
