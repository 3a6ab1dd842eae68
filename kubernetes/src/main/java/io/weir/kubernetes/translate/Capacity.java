package io.weir.kubernetes.translate;

import io.weir.config.parse.ConfigReader;

/**
 * How much of the heap the controller may cause to be used. It shares the heap with the traffic of its node, which a
 * nearly full heap would stall.
 */
public record Capacity(long heapBytes) {
    /** The objects and their status. */
    private static final int OBJECTS_DIVISOR = 4;

    /** With its object, its translation and its plan, a route takes about 20 bytes for each character, and more during a change. */
    private static final int HEAP_PER_CHARACTER = 36;

    private static final String REMEDY =
            "; delete objects, or raise the heap of the core nodes (core.heap in the chart)";

    public static Capacity ofProcess() {
        return new Capacity(Runtime.getRuntime().maxMemory());
    }

    public String noRoom() {
        return "there is no room for further routes in the heap of " + (heapBytes >> 20) + " MiB" + REMEDY;
    }

    /** @param bytes the sum of {@link Resource#bytes}, with an object that adds routes. An eighth of the share is kept for all others */
    public boolean admitsRoutes(long bytes) {
        return bytes <= heapBytes / OBJECTS_DIVISOR / 8 * 7;
    }

    /** The other items of the part need room too. */
    long routeCharacters() {
        return Math.min(ConfigReader.MAX_CHARACTERS / 8 * 7, heapBytes / HEAP_PER_CHARACTER);
    }

    /** @param bytes the sum of {@link Resource#bytes} */
    public void checkObjects(long bytes) {
        if (bytes > heapBytes / OBJECTS_DIVISOR) {
            throw new ExceededException("the objects take more than " + (heapBytes / OBJECTS_DIVISOR >> 20)
                    + " MiB, a quarter of the heap" + REMEDY);
        }
    }

    /** @param characters of the routes that have been translated so far */
    void checkRoutes(long characters) {
        if (characters > routeCharacters()) {
            throw new ExceededException(
                    "their routes do not fit into the heap of " + (heapBytes >> 20) + " MiB" + REMEDY);
        }
    }

    /** The message has the cause and the remedy. */
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private ExceededException(String message) {
            super(message);
        }
    }
}
