package io.weir.node.waf;

import io.weir.node.support.ProcessMemory;

/**
 * Fits the engines into the memory that the node leaves. In a container, the kernel would otherwise end the node with them. Pure.
 */
record EngineBudget(long leftBytes, int cores) {
    /** An engine with the Core Rule Set, without the files that all engines share. */
    private static final long START_BYTES = 70L << 20;

    private static final long MIN_GROWTH_BYTES = 40L << 20;
    private static final long MAX_GROWTH_BYTES = 256L << 20;

    static EngineBudget of(ProcessMemory memory) {
        return new EngineBudget(memory.machineBytes() - memory.neededBytes(), memory.cores());
    }

    /** If possible two, so that one remains while a request stalls the other. */
    int workers() {
        int forCores = Math.clamp(cores / 2, 2, 8);
        return (int) Math.max(1, Math.min(forCores, leftBytes / (START_BYTES + MIN_GROWTH_BYTES)));
    }

    /** By how much each of so many engines may grow before it is replaced. */
    long growthBytes(int workers) {
        return Math.clamp(leftBytes / Math.max(1, workers) - START_BYTES, MIN_GROWTH_BYTES, MAX_GROWTH_BYTES);
    }
}
