package io.weir.node.storage;

import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.protocol.admin.StatusReport.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Something that an operator should know about the files of a node. */
record StorageProblem(String node, Kind kind, String text) {
    enum Kind {
        REPAIRING,
        WAITING,
        DAMAGED,
        DIFFERENT,
        KEPT
    }

    Finding finding() {
        boolean critical = kind == Kind.WAITING || kind == Kind.DAMAGED || kind == Kind.DIFFERENT;
        return new Finding(critical ? Finding.CRITICAL : Finding.WARNING, "node", node, text, "", "");
    }

    /** Those of a core node, and of the voters that wait beside it: they are no members, and cannot report their own. */
    static List<StorageProblem> ofLog(LogStatus log, Path dataDir) {
        String self = log.self().name();
        List<StorageProblem> found = new ArrayList<>();
        if (!log.repairing().isEmpty()) {
            found.add(
                    log.hasLeader() || log.withSameLog().stream().anyMatch(peer -> peer.role() != Peer.Role.APART)
                            ? new StorageProblem(
                                    self, Kind.REPAIRING, "repairing itself from the other voters: " + log.repairing())
                            : new StorageProblem(
                                    self, Kind.WAITING, "waiting for a majority to admit it: " + log.repairing()));
        }
        if (!log.damage().isEmpty()) {
            found.add(new StorageProblem(
                    self,
                    Kind.DAMAGED,
                    "cannot repair its files: " + log.damage()
                            + (log.voters().size() == 1
                                    ? ". Stop the node, and run weir recover " + dataDir
                                    : ". That needs a majority of other voters")));
        }
        if (!log.comparison().problem().isEmpty()) {
            found.add(new StorageProblem(
                    self, Kind.DIFFERENT, "inconsistent: " + log.comparison().problem()));
        }
        for (String name : log.hasLeader() ? List.<String>of() : log.withoutLog()) {
            if (log.voters().stream().anyMatch(voter -> voter.name().equals(name))) {
                found.add(new StorageProblem(
                        name,
                        Kind.WAITING,
                        "waiting for a majority to admit it: it has lost its log; its /health/ready has the reason"));
            }
        }
        return found;
    }

    /**
     * @param folders those of the {@link Quarantine}, oldest first
     * @param reason that of the last one
     */
    static StorageProblem ofKept(String node, List<Path> folders, String reason) {
        return new StorageProblem(
                node,
                Kind.KEPT,
                "found damage: " + reason + ". Check the disk, then delete "
                        + folders.getLast()
                        + (folders.size() == 1
                                ? ""
                                : folders.size() == 2
                                        ? " and the folder beside it"
                                        : " and the " + (folders.size() - 1) + " folders beside it"));
    }
}
