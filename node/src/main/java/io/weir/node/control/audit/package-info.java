/** The admin API's audit log, written to local disk and replicated. Start with {@code ClusterAudit}. */
@NullMarked
package io.weir.node.control.audit;

import org.jspecify.annotations.NullMarked;
