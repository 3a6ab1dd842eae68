package io.weir.node.log;

/**
 * How much of the log's past a voter keeps in the heap.
 *
 * @param snapshotEvery the number of entries between two snapshots
 * @param tailBytes of the latest updates, for copies that are only a little behind. The others get the whole state
 */
public record Retention(int snapshotEvery, int tailBytes) {}
