package io.weir.node.limits;

import io.weir.node.limits.decide.BucketKey;
import java.util.stream.IntStream;

/** The group of partitions that sharding places as one entity. */
record PartitionRange(int number) {
    private static final String GROUP = "group-";

    static PartitionRange groupOf(int partition) {
        return new PartitionRange(partition / BucketKey.GROUP_SIZE);
    }

    static PartitionRange parse(String id) {
        return new PartitionRange(Integer.parseInt(id.substring(GROUP.length())));
    }

    /** Names the entity, its shard and its keys in distributed data. */
    String id() {
        return GROUP.concat(Integer.toString(number));
    }

    IntStream partitions() {
        return IntStream.range(number * BucketKey.GROUP_SIZE, (number + 1) * BucketKey.GROUP_SIZE);
    }
}
