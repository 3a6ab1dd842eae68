package io.weir.node.faults;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The machines of the cluster, each with one node. */
enum Host {
    C1,
    C2,
    C3,
    E1,
    E2;

    static final List<Host> CORES = List.of(C1, C2, C3);
    static final List<Host> ALL = List.of(values());

    /** The time that a packet takes in one direction. */
    static final Duration BETWEEN_REGIONS = Duration.ofMillis(50);

    boolean isCore() {
        return CORES.contains(this);
    }

    /** In a run with regions. */
    String region() {
        return switch (this) {
            case C1, E1 -> "eu";
            case C2, E2 -> "us";
            case C3 -> "ap";
        };
    }

    /** The hosts of its region, itself included. */
    List<Host> neighbours() {
        return ALL.stream().filter(host -> host.region().equals(region())).toList();
    }

    /** By their {@link #index}. */
    static boolean inDifferentRegions(int one, int other) {
        return !ALL.get(one).region().equals(ALL.get(other).region());
    }

    /** Its number in the test kit. */
    @SuppressWarnings("EnumOrdinal")
    int index() {
        return ordinal();
    }

    /** The name of its node. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
