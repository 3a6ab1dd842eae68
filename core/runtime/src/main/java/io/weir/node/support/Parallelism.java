package io.weir.node.support;

/**
 * How much of the machine a node uses at once. Each event loop and each worker has buffers and tables of its own, and a container with
 * little memory may see hundreds of cores. So the heap limits them too.
 *
 * @param cores the number of event loops, and the size from which pools of workers are derived
 * @param completions the entries of each loop's completion queue with io_uring; a power of two
 * @param heapBytesPerCore the heap divided by the cores
 */
public record Parallelism(int cores, int completions, long heapBytesPerCore) {
    private static final long HEAP_BYTES_PER_CORE = 8L << 20;
    private static final long AMPLE_HEAP_BYTES_PER_CORE = 64L << 20;

    /** A smaller queue overflows when thousands of connections are ready at once. */
    private static final int MAX_COMPLETIONS = 32 * 1024;

    /** Netty keeps a {@code ByteBuffer} for each entry. Measured, and rounded up. */
    private static final int HEAP_BYTES_PER_COMPLETION = 72;

    /** All queues take at most this part of the heap. That leaves a loop three entries for each socket of its share. */
    private static final int PART_FOR_COMPLETIONS = 16;

    private static final Parallelism OF_PROCESS =
            of(Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());

    public static Parallelism ofProcess() {
        return OF_PROCESS;
    }

    static Parallelism of(int processors, long heapBytes) {
        int cores = (int) Math.max(1, Math.min(processors, heapBytes / HEAP_BYTES_PER_CORE));
        long affordable = heapBytes / PART_FOR_COMPLETIONS / HEAP_BYTES_PER_COMPLETION / cores;
        return new Parallelism(
                cores, (int) Math.min(MAX_COMPLETIONS, Long.highestOneBit(affordable)), heapBytes / cores);
    }

    /** Lowers a limit that each loop has for itself if there are many loops, so that its sum follows the heap. At least 1. */
    public int limitPerLoop(int usual) {
        return (int) Math.max(1, Math.min(usual, usual * heapBytesPerCore / AMPLE_HEAP_BYTES_PER_CORE));
    }
}
