package io.weir.node.storage;

import io.weir.node.audit.ClusterAudit;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.NodeScope;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.log.LogFiles;
import io.weir.node.log.TableFiles;
import io.weir.node.membership.KnownCores;
import io.weir.node.membership.Membership;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.support.FileCheck;
import io.weir.node.support.NodeClock;
import io.weir.node.upgrade.OldAlerts;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.Caches;
import io.weir.policy.api.PolicyModule;
import io.weir.protocol.admin.LoadReport;
import io.weir.protocol.admin.VerificationReport.Check;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** The list of all that a node stores with a checksum, once for a stopped node and once for a running one. */
public final class DataFiles {
    public static final String LOG = "log";

    /** The log's thread may be writing a snapshot. */
    private static final long MAX_WAIT_MINUTES = 5;

    private DataFiles() {}

    /** The stores of a running node. Each sets its damaged files aside, and gets their content again if it can. */
    public record Stores(
            Membership membership,
            ConfigControl config,
            ClusterUsage usage,
            ClusterErrors errors,
            ClusterAudit audit,
            ClusterSessions sessions,
            Caches caches) {}

    /** Reads the directory of a stopped node, and changes nothing. Blocks. */
    public static List<Check> verifyStopped(Path dataDir) {
        return Stream.of(
                        new Part(LOG, check -> {
                            countLog(dataDir, check);

                            LogFiles.verify(dataDir).forEach(check::found);
                        }),
                        new Part("configuration", check -> ConfigControl.verify(dataDir, check)),
                        new Part("usage", check -> ClusterUsage.verify(dataDir.resolve("usage"), check)),
                        new Part("errors", check -> {
                            ClusterErrors.verify(dataDir.resolve("errors"), check);
                            OldAlerts.verify(dataDir.resolve("errors/alerts"), check);
                        }),
                        new Part("audit", check -> ClusterAudit.verify(dataDir, check)),
                        new Part("sessions", check -> ClusterSessions.verify(dataDir, check)),
                        new Part("cores", check -> KnownCores.verify(dataDir, check)),
                        new Part("cache", check -> {
                            for (PolicyModule module : PolicyModule.all()) {
                                add(
                                        module.openCaches(dataDir, NodeClock.SYSTEM)
                                                .orElse(Caches.NONE)
                                                .verifyStopped(),
                                        check);
                            }
                        }))
                .flatMap(part -> part.verify("", new FileCheck()).stream())
                .toList();
    }

    public static List<Part> ofRunning(Path dataDir, Stores stores) {
        ActorSystem<?> system = stores.membership.system();
        return List.of(
                new Part(LOG, check -> verifyLog(system, dataDir, check)),
                new Part("configuration", stores.config::verify),
                new Part("usage", stores.usage::verify),
                new Part("errors", check -> {
                    await(system, stores.errors.verify(check));
                    OldAlerts.verify(dataDir.resolve("errors/alerts"), check);
                }),
                new Part("audit", stores.audit::verify),
                new Part("sessions", stores.sessions::verify),
                new Part("cores", stores.membership::verify),
                new Part("cache", check -> add(stores.caches.verify(), check)));
    }

    /** Blocks. */
    public static LoadReport.Log log(ActorSystem<?> system, Path dataDir) {
        return new LoadReport.Log(
                ClusterLog.get(system).position().index(),
                bytes(dataDir.resolve(LOG).toFile())
                        + bytes(dataDir.resolve("tables").toFile()));
    }

    /** Unlike a walk of {@code Files}, this tolerates files that are deleted meanwhile. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(DataFiles::bytes).sum();
    }

    private static void verifyLog(ActorSystem<?> system, Path dataDir, FileCheck check) throws IOException {
        countLog(dataDir, check);

        await(system, CoreLog.get(system).verify()).ifPresent(check::found);
        for (TableFiles tables : ClusterStorage.tables(system)) {
            tables.verify();
            tables.allDamage().forEach(check::found);
        }
    }

    private static void countLog(Path dataDir, FileCheck check) throws IOException {
        for (String path : List.of("log/entries", "log-synced", "log/tables", "tables")) {
            check.count(dataDir.resolve(path));
        }
    }

    private static void add(List<Caches.Verified> caches, FileCheck check) throws IOException {
        for (Caches.Verified cache : caches) {
            check.count(cache.folder());
            cache.damaged().forEach(file -> check.found(file + " is damaged"));
        }
    }

    private static <T> T await(ActorSystem<?> system, CompletionStage<T> result) {
        return NodeScope.clock(system)
                .orTimeout(result, Duration.ofMinutes(MAX_WAIT_MINUTES))
                .join();
    }
}
