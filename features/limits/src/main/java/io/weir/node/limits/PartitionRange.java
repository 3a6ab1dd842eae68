package io.weir.node.limits;

import io.weir.node.limits.decide.BucketKey;
import java.util.stream.IntStream;

/** The partitions that sharding places as one entity: a group, or a single one of a {@linkplain LimitShards split} group. */
record PartitionRange(int first, int size) {
    private static final String GROUP = "group-";

    static PartitionRange single(int partition) {
        return new PartitionRange(partition, 1);
    }

    static PartitionRange groupOf(int partition) {
        return new PartitionRange(partition - partition % BucketKey.GROUP_SIZE, BucketKey.GROUP_SIZE);
    }

    static PartitionRange parse(String id) {
        return isGroup(id)
                ? groupOf(Integer.parseInt(id.substring(GROUP.length())) * BucketKey.GROUP_SIZE)
                : single(Integer.parseInt(id));
    }

    /** @param id of an entity or a shard */
    static boolean isGroup(String id) {
        return id.startsWith(GROUP);
    }

    boolean isGroup() {
        return size > 1;
    }

    /** Names the entity and its keys in distributed data. */
    String id() {
        return isGroup() ? GROUP.concat(Integer.toString(first / size)) : Integer.toString(first);
    }

    IntStream partitions() {
        return IntStream.range(first, first + size);
    }
}
