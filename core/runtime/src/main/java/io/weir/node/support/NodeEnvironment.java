package io.weir.node.support;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * What a node gets from its process. Nodes that share a process, as in tests, each have their own.
 *
 * @param variables the environment variables
 * @param halt ends the node at once, with an exit status
 */
public record NodeEnvironment(NodeClock clock, Map<String, String> variables, IntConsumer halt, PeerRoutes peerRoutes) {
    /** The network between peer ports. That of a process is direct, and nodes that share one can have another. */
    public interface PeerRoutes {
        /**
         * Returns where to connect. May block.
         *
         * @param clusterPort of the node that has the peer port
         */
        InetSocketAddress route(int clusterPort, InetSocketAddress peerPort);
    }

    public NodeEnvironment(NodeClock clock, Map<String, String> variables, IntConsumer halt) {
        this(clock, variables, halt, (_, peerPort) -> peerPort);
    }

    public static NodeEnvironment ofProcess() {
        return new NodeEnvironment(NodeClock.SYSTEM, System.getenv(), Runtime.getRuntime()::halt);
    }

    /** The variables have secrets. */
    @Override
    public String toString() {
        return "NodeEnvironment";
    }
}
