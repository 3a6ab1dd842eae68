package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.isolation.IsolationModule;
import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which releases up to 0.3.0 have stored their distributed data. The methods that take a path block.
 *
 * <p>Members prune deletion markers after ten days ({@code durable.pruning-marker-time-to-live}), so the stores of a node
 * that was absent for longer would bring deleted entries back. Only the time that others ran without the node counts. If
 * a whole cluster restarts after weeks, nothing was missed.
 */
public final class OldStores {
    private static final Logger LOG = LoggerFactory.getLogger(OldStores.class);
    private static final Duration MAX_MISSED = Duration.ofDays(9);

    /** How often cluster contact is recorded, and so the precision of the measured downtime. */
    private static final Duration CONTACT_INTERVAL = Duration.ofMinutes(10);

    private static final String FOLDER = "durable";
    private static final String DATABASE = FOLDER + "/data.mdb";
    private static final String OUTDATED = "durable-outdated";

    /** A copy of {@link UnmergedData#mergedMarker} beside the data that it describes. It outlasts the loss of the log's folder. */
    private static final String MERGED_COPY = FOLDER + "/merged";

    private OldStores() {}

    /** Makes the folder of the stores private, if this node has one. */
    public static void protect(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve(FOLDER))) {
            PrivateFiles.open(dataDir.resolve(FOLDER));
        }
    }

    /** Creates the database in advance, because LMDB would make it world-readable. LMDB treats an empty file as new. */
    static void prepare(Path dataDir) throws IOException {
        PrivateFiles.open(dataDir.resolve(FOLDER));
        Path database = dataDir.resolve(DATABASE);
        if (Files.notExists(database)) {
            Files.createFile(database, PrivateFiles.attributes(database));
        }
    }

    /** Whether the stores have data that may not be in the log yet. */
    public static boolean hasData(Path dataDir) throws IOException {
        Path database = dataDir.resolve(DATABASE);
        return !Files.notExists(database)
                && Files.size(database) > 0
                && markers(dataDir).stream().noneMatch(Files::exists);
    }

    /** The age that a node announces if it starts now. */
    public static DurableDataAge age(Path dataDir, Instant now) throws IOException {
        if (!hasData(dataDir)) {
            return new DurableDataAge(now, Optional.empty());
        }
        Path contact = dataDir.resolve(IsolationModule.LAST_CONTACT);
        Path dated = Files.exists(contact) ? contact : dataDir.resolve(DATABASE);
        return new DurableDataAge(
                now, Optional.of(Files.getLastModifiedTime(dated).toInstant()));
    }

    private static List<Path> markers(Path dataDir) {
        return List.of(UnmergedData.mergedMarker(dataDir), dataDir.resolve(MERGED_COPY));
    }

    /** Writes the marker or its copy if only the other exists. Without them, outdated data would be merged a second time. */
    public static void completeMarkers(Path dataDir) throws IOException {
        if (Files.notExists(dataDir.resolve(DATABASE))) {
            return;
        }
        List<Path> both = markers(dataDir);
        for (Path marker : both) {
            if (Files.notExists(marker) && both.stream().anyMatch(Files::exists)) {
                PrivateFiles.createFolder(Objects.requireNonNull(marker.getParent()));
                PrivateFiles.replace(marker);
            }
        }
    }

    /** Whether the node must join and call {@link #putAsideIfOutdated} before anything reads its stores. */
    public static boolean mayBeOutdated(DurableDataAge own) {
        return own.lastContact()
                .filter(last -> Duration.between(last, own.started()).compareTo(MAX_MISSED) > 0)
                .isPresent();
    }

    /** Call once the node is a member. */
    public static void putAsideIfOutdated(ActorSystem<?> system, Path dataDir, DurableDataAge own) throws IOException {
        List<DurableDataAge> others = Members.of(system).others().stream()
                .flatMap(member -> DurableDataAge.of(member).stream())
                .toList();
        if (isOutdated(own, others, NodeScope.clock(system).instant())) {
            LOG.warn(
                    "this node was down for more than 9 days while others ran: its copy of the shared state (tokens,"
                            + " revocations, certificates) was moved to {} and is fetched from the other nodes",
                    putAside(dataDir));
        }
    }

    /** @param others the other members of the joined cluster; empty if this node formed it */
    static boolean isOutdated(DurableDataAge own, Collection<DurableDataAge> others, Instant now) {
        return own.lastContact().stream()
                .flatMap(last -> others.stream().map(other -> ranAfter(other, last, now)))
                .anyMatch(missed -> missed.compareTo(MAX_MISSED) > 0);
    }

    /** How long the member was in a cluster after {@code time}, as far as it is known. */
    private static Duration ranAfter(DurableDataAge member, Instant time, Instant now) {
        Duration sinceStart = between(member.started().isAfter(time) ? member.started() : time, now);
        return member.lastContact()
                .map(last -> between(time, last).plus(sinceStart))
                .orElse(sinceStart);
    }

    private static Duration between(Instant from, Instant to) {
        return to.isAfter(from) ? Duration.between(from, to) : Duration.ZERO;
    }

    /** Replaces the stores with empty ones, and returns the folder that has the former ones until the next call. */
    static Path putAside(Path dataDir) throws IOException {
        Path aside = dataDir.resolve(OUTDATED);
        if (Files.exists(aside)) {
            try (Stream<Path> files = Files.list(aside)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
        }
        Files.move(dataDir.resolve(FOLDER), aside, StandardCopyOption.REPLACE_EXISTING);
        prepare(dataDir);
        return aside;
    }

    /** Keeps the {@link #age} current, if the stores are not in the log yet. Call when the node has started. */
    public static void trackContact(ActorSystem<?> system, Path dataDir, ClusterView view) throws IOException {
        if (hasData(dataDir)) {
            Runnable record = () -> {
                if (Members.of(system).isCore() && view.up() && !view.isolated()) {
                    IsolationModule.recordContact(
                            dataDir, NodeScope.clock(system).instant());
                }
            };
            Periodic.start(
                    system,
                    IsolationModule.LAST_CONTACT,
                    Duration.ZERO,
                    CONTACT_INTERVAL,
                    record,
                    system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
    }
}
