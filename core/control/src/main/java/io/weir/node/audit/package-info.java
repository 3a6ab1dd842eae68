/** The audit log of the admin API, written to disk and replicated. Start with {@code ClusterAudit}. */
@NullMarked
package io.weir.node.audit;

import org.jspecify.annotations.NullMarked;
