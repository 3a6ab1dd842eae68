package io.weir.node.state;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The addresses of the names of endpoints ({@code Endpoint.dnsName}). Thread-safe. */
public interface HostResolver {
    HostResolver NONE = _ -> List.of();

    /** The last known addresses, the oldest first. Does not block. */
    List<Address> addresses(String name);

    /** The {@code weir.node.region} for which the addresses hold; empty if the node has none. */
    default String region() {
        return "";
    }

    /** The endpoints that are registered for an upstream. Does not block. */
    default List<Endpoint> registered(String upstream) {
        return List.of();
    }

    /**
     * The pods of a {@code service:NAME}. Does not block.
     *
     * @throws io.weir.policy.api.StagingException if this node does not follow Kubernetes
     */
    default List<Endpoint> pods(String service) {
        return List.of();
    }

    /** Starts to follow the names, and waits briefly for those that are new. */
    default void prefetch(Collection<String> names) {}

    /** This node's last look-up of the name. */
    default Optional<LastLookup> lastLookup(String name) {
        return Optional.empty();
    }

    /** Port, weight and priority come from an SRV record, and are 0 without one. */
    record Address(String ip, int port, int weight, int priority) {
        public static Address of(String ip) {
            return new Address(ip, 0, 0, 0);
        }

        public String text() {
            return port == 0 ? ip : new HostPort(ip, port).toString();
        }
    }

    /** @param error empty if it succeeded */
    record LastLookup(Instant at, String error) {}
}
