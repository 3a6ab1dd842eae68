package io.weir.node.invitations.decide;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a machine may join. Pure.
 *
 * @param earlier the entry that has the applicant's name
 * @param key the SHA-256 of the applicant's public key, in hex
 */
public record Admission(
        Invitation invitation, Optional<InvitedNode> earlier, Applicant applicant, String key, Cluster cluster) {
    /** The problem of a machine that passes all other checks. */
    public static final String OTHER_CLUSTER = "other-cluster";

    private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofMinutes(1);

    /** The time in which a node that has its certificate becomes a member. */
    private static final Duration JOINING = Duration.ofMinutes(2);

    private static final String NEW_TOKEN = ". Run `weir invite` on a member for a new one";
    private static final String OTHER_NAME = ". Choose another with --name";

    /**
     * @param running the names of the reachable members, by the host and port of their cluster addresses
     * @param voters the names of all voters
     * @param release the latest that all members have reached; see {@code Release.number}
     * @param secretIds the encrypting one first
     */
    public record Cluster(
            String id,
            Map<String, String> running,
            Set<String> voters,
            int release,
            String version,
            List<String> secretIds,
            boolean hasRegions) {}

    /** @param problem a word for programs and the audit log */
    public record Rejection(String problem, String message) {}

    /** Whether the same machine has been admitted with this invitation before. That costs no further use. */
    public boolean isRepeated() {
        return earlier.filter(
                        node -> node.key().equals(key) && node.invitation().equals(invitation.id()))
                .isPresent();
    }

    public Optional<Rejection> rejection(Instant now) {
        return ofToken(now)
                .or(() -> ofClock(now))
                .or(this::ofRelease)
                .or(() -> ofName(now))
                .or(this::ofSettings)
                .or(this::ofData);
    }

    private Optional<Rejection> ofToken(Instant now) {
        String state = invitation.state(now);
        if (state.equals("open") || isRepeated() && !invitation.ended() && now.toEpochMilli() < invitation.expires()) {
            return Optional.empty();
        }
        String cause = switch (state) {
            case "used" ->
                "the token has been used"
                        + (invitation.nodes() > 1 ? " by all of its " + invitation.nodes() + " nodes" : "");
            case "ended" -> "the token has ended, because the cluster has replaced its authority";
            default -> "the token has expired at " + time(invitation.expires());
        };
        return reject("token-" + state, cause + NEW_TOKEN);
    }

    private Optional<Rejection> ofClock(Instant now) {
        Duration difference = Duration.between(now, Instant.ofEpochMilli(applicant.millis()));
        return difference.abs().compareTo(MAX_CLOCK_DIFFERENCE) <= 0
                ? Optional.empty()
                : reject(
                        "wrong-clock",
                        "the clock of this machine shows " + time(applicant.millis()) + ", and that of the cluster "
                                + time(now.toEpochMilli()) + " (expected at most a minute between them)."
                                + " Set both by NTP, for example with `timedatectl set-ntp true`");
    }

    /** A rolling update may have begun, so the next release is welcome too. */
    private Optional<Rejection> ofRelease() {
        return applicant.release() == cluster.release || applicant.release() == cluster.release + 1
                ? Optional.empty()
                : reject(
                        "other-release",
                        "this machine has release " + applicant.version() + ", and the cluster " + cluster.version
                                + ". Install the release of the cluster");
    }

    private Optional<Rejection> ofName(Instant now) {
        String name = applicant.name();
        if (cluster.running.containsValue(name)) {
            return reject("name-in-use", "a running member has the name " + name + OTHER_NAME);
        }
        String neighbour = cluster.running.get(applicant.host() + " " + applicant.port());
        if (neighbour != null) {
            return reject(
                    "address-in-use",
                    "the member " + neighbour + " has this address and port. Choose others with --address or --port");
        }
        if (isRepeated()) {
            return Optional.empty();
        }
        Optional<InvitedNode> lasting = earlier.filter(node -> !node.reusable());
        if (invitation.reusable() && (lasting.isPresent() || cluster.voters.contains(name))) {
            return reject("name-in-use", "the name " + name + " belongs to a node that is not autoscaled" + OTHER_NAME);
        }
        // A machine that has lost its disk keeps its name, as does one that brings the data of this cluster.
        return earlier.filter(node -> !node.reusable() || isJoining(node, now))
                .filter(node -> !node.host().equals(applicant.host()) || node.peerPort() != applicant.peerPort())
                .filter(_ -> !applicant.cluster().equals(cluster.id))
                .map(node -> new Rejection(
                        "name-in-use",
                        "the name " + name + " belongs to the node at " + node.host()
                                + (isJoining(node, now)
                                        ? ", which is joining" + OTHER_NAME
                                        : ", which does not run now" + OTHER_NAME + ", or run `weir delete node " + name
                                                + "` on a member if that node is gone for good")));
    }

    private static boolean isJoining(InvitedNode node, Instant now) {
        return !node.joined() && now.toEpochMilli() - node.since() < JOINING.toMillis();
    }

    private Optional<Rejection> ofSettings() {
        if (!applicant.role().equals("auto")
                && !invitation.role().equals("auto")
                && !applicant.role().equals(invitation.role())) {
            return reject(
                    "other-role",
                    "weir.node.role is " + applicant.role() + ", but the token is for the role " + invitation.role()
                            + ". Remove the setting");
        }
        if (cluster.hasRegions && applicant.region().isEmpty()) {
            return reject(
                    "no-region",
                    "all members have a region, and a node without one would turn the regions off."
                            + " Add --set weir.node.region=NAME");
        }
        List<String> own = applicant.secretIds();
        return own.isEmpty() || own.contains(cluster.secretIds.getFirst()) && cluster.secretIds.contains(own.getFirst())
                ? Optional.empty()
                : reject(
                        "other-secret",
                        "weir.cluster.secret-file has another secret than the cluster."
                                + " Remove the setting, and this node gets the cluster's");
    }

    private Optional<Rejection> ofData() {
        return applicant.cluster().isEmpty() || applicant.cluster().equals(cluster.id)
                ? Optional.empty()
                : reject(
                        OTHER_CLUSTER,
                        "the data directory has the data of another cluster, or of a node that has run alone."
                                + " If that is the one to keep, run `weir invite` here instead. Otherwise repeat the"
                                + " command with --discard, which moves the data aside");
    }

    private static Optional<Rejection> reject(String problem, String message) {
        return Optional.of(new Rejection(problem, message));
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }
}
