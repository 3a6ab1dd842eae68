package io.weir.node.limits.decide;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The history of a group of partitions: a set that only grows, so that copies merge and writes can be repeated. An owner reads a
 * majority when it starts. It acts on an entry, its own or one that it has read, only after writing it to a majority.
 */
public record GroupLog(Set<String> entries) {
    private static final String OWNER = "owner ";
    private static final String USED = "used ";

    /** A group with so many used partitions has many keys. */
    private static final int MANY = 4;

    /** @param owner differs for each placement of the group */
    public static String placed(String owner) {
        return OWNER.concat(owner);
    }

    public static List<String> used(Collection<Integer> partitions, String owner) {
        return partitions.stream()
                .map(partition -> String.join(" ", USED.concat(partition.toString()), owner))
                .toList();
    }

    /** The partitions that an owner begins to use next: the wanted ones, or all others if more are likely to follow. */
    public static List<Integer> toUse(Collection<Integer> used, Collection<Integer> wanted, IntStream all) {
        boolean many = used.size() + wanted.size() >= MANY;
        return all.boxed()
                .filter(partition -> !used.contains(partition) && (many || wanted.contains(partition)))
                .toList();
    }

    /** The entries of the owners before that one. */
    public GroupLog before(String owner) {
        String own = " ".concat(owner);
        return new GroupLog(
                entries.stream().filter(entry -> !entry.endsWith(own)).collect(Collectors.toSet()));
    }

    /** The number of the last owner; 0 if there has been none. */
    public long incarnation() {
        return entries.stream().filter(entry -> entry.startsWith(OWNER)).count();
    }

    /** The buckets of all other partitions are full. */
    public List<Integer> usedPartitions() {
        return entries.stream()
                .filter(entry -> entry.startsWith(USED))
                .map(entry -> Integer.parseInt(entry, USED.length(), entry.lastIndexOf(' '), 10))
                .distinct()
                .sorted()
                .toList();
    }
}
