package io.weir.node.cluster;

import java.nio.file.Path;
import org.apache.pekko.cluster.Member;

/**
 * Whether a core node has data that the package {@code upgrade} has yet to move into the log. A cluster with such a node must not
 * found an empty log. Each core node announces it by a role, whose last part is empty if there is none.
 */
public final class UnmergedData {
    /** The role of a node that has no such data. */
    public static final String NONE = "durable::";

    private UnmergedData() {}

    public static boolean isAnnouncedBy(String role) {
        return role.startsWith("durable:") && !role.endsWith(":");
    }

    public static boolean isHeldBy(Member member) {
        return member.getRoles().stream().anyMatch(UnmergedData::isAnnouncedBy);
    }

    /** The file that exists once the log has all data of this node. */
    public static Path mergedMarker(Path dataDir) {
        return dataDir.resolve("log").resolve("merged");
    }
}
