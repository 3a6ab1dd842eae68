package io.weir.node.cluster;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.cluster.Member;

/**
 * The age of the durable distributed data a node starts with, published as a member role. Members prune deletion
 * markers after ten days ({@code pekko.cluster.distributed-data.durable.pruning-marker-time-to-live}), so a node absent
 * for longer would resurrect deleted entries. Pure.
 *
 * <p>Only the time that others ran without the node counts. If a whole cluster restarts after weeks, nothing was
 * missed.
 *
 * @param started when the node started
 * @param lastContact when its data was last in sync; empty if it has none
 */
public record DurableDataAge(Instant started, Optional<Instant> lastContact) {
    private static final Duration MAX_MISSED = Duration.ofDays(9);
    private static final Pattern ROLE = Pattern.compile("durable:(\\d{1,12}):(\\d{0,12})");

    /** Whether the data must be checked against other members before use. */
    public boolean mayBeOutdated() {
        return lastContact
                .filter(last -> Duration.between(last, started).compareTo(MAX_MISSED) > 0)
                .isPresent();
    }

    /** @param others the other members of the joined cluster; empty if this node formed it */
    public boolean isOutdated(Collection<DurableDataAge> others, Instant now) {
        return lastContact.isPresent()
                && others.stream()
                        .map(other -> other.ranAfter(lastContact.get(), now))
                        .anyMatch(missed -> missed.compareTo(MAX_MISSED) > 0);
    }

    /** How long this node was in a cluster after {@code time}, as far as it is known. */
    private Duration ranAfter(Instant time, Instant now) {
        Duration sinceStart = between(started.isAfter(time) ? started : time, now);
        return lastContact.map(last -> between(time, last).plus(sinceStart)).orElse(sinceStart);
    }

    private static Duration between(Instant from, Instant to) {
        return to.isAfter(from) ? Duration.between(from, to) : Duration.ZERO;
    }

    /** Whether the member has started with durable data that may not be in the log yet. */
    public static boolean hasData(Member member) {
        return member.getRoles().stream()
                .flatMap(role -> ofRole(role).stream())
                .anyMatch(age -> age.lastContact.isPresent());
    }

    /** The file that exists once the log has all durable data of this node. */
    public static Path mergedMarker(Path dataDir) {
        return dataDir.resolve("log").resolve("merged");
    }

    /** A copy of the {@link #mergedMarker} beside the data that it describes. It outlasts the loss of the log's folder. */
    public static Path mergedCopy(Path dataDir) {
        return dataDir.resolve("durable").resolve("merged");
    }

    /** Writes the marker or its copy if only the other exists. Without them, outdated data would be merged a second time. Blocks. */
    public static void completeMarkers(Path dataDir) throws IOException {
        List<Path> both = List.of(mergedMarker(dataDir), mergedCopy(dataDir));
        for (Path marker : both) {
            if (Files.notExists(marker) && both.stream().anyMatch(Files::exists)) {
                PrivateFiles.createFolder(Objects.requireNonNull(marker.getParent()));
                PrivateFiles.replace(marker);
            }
        }
    }

    public String role() {
        return "durable:" + started.getEpochSecond() + ":"
                + lastContact.map(last -> Long.toString(last.getEpochSecond())).orElse("");
    }

    /** Empty for any other role. Members of release 0.1.0 lack this role, so their uptime is unknown. */
    static Optional<DurableDataAge> ofRole(String role) {
        Matcher matcher = ROLE.matcher(role);
        return matcher.matches()
                ? Optional.of(new DurableDataAge(
                        Instant.ofEpochSecond(Long.parseLong(matcher.group(1))),
                        Optional.of(matcher.group(2))
                                .filter(last -> !last.isEmpty())
                                .map(last -> Instant.ofEpochSecond(Long.parseLong(last)))))
                : Optional.empty();
    }
}
