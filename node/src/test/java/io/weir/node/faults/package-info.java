/**
 * Clusters under faults. {@link io.weir.node.faults.Machines} applies the faults of a {@link
 * io.weir.node.faults.Schedule} or a {@link io.weir.node.faults.Scenario}, clients and backends record a {@link
 * io.weir.node.faults.History}, and the {@link io.weir.node.faults.Checker} compares it with the promises of the docs.
 */
@NullMarked
package io.weir.node.faults;

import org.jspecify.annotations.NullMarked;
