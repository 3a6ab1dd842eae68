package io.weir.node.control.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Detects a seed entry that is an alias of this node. Nodes only accept messages for their own configured address. */
public final class SeedNames {
    private SeedNames() {}

    /** A warning if a seed entry is an alias of this node, which only accepts messages for its exact address. May query DNS. */
    public static Optional<String> warning(NodeSettings.Cluster cluster) {
        HostPort own = cluster.address();
        return cluster.seeds().stream()
                .filter(seed -> seed.port() == own.port() && !seed.host().equalsIgnoreCase(own.host()))
                .filter(seed -> isSame(seed.host(), own.host()))
                .findFirst()
                .map(seed -> "weir.cluster.seeds calls this node " + seed + ", but its weir.cluster.address is "
                        + own.host() + ": others cannot join through it; use the same in both settings");
    }

    private static boolean isSame(String seed, String own) {
        try {
            return InetAddress.getByName(seed).equals(InetAddress.getByName(own));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
