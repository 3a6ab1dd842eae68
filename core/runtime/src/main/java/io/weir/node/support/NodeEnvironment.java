package io.weir.node.support;

import java.util.Map;
import java.util.function.IntConsumer;

/**
 * What a node gets from its process. Nodes that share a process, as in tests, each have their own.
 *
 * @param variables the environment variables
 * @param halt ends the node at once, with an exit status
 */
public record NodeEnvironment(NodeClock clock, Map<String, String> variables, IntConsumer halt) {
    public static NodeEnvironment ofProcess() {
        return new NodeEnvironment(NodeClock.SYSTEM, System.getenv(), Runtime.getRuntime()::halt);
    }

    /** The variables have secrets. */
    @Override
    public String toString() {
        return "NodeEnvironment";
    }
}
