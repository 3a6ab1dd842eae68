package io.weir.node.isolation;

import io.weir.config.parse.Units;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.IsolationLimit;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Metrics;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.admin.IsolationReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link IsolationLimit} to the settings, the disk, the status and the admin API. */
public final class IsolationModule implements NodeModule {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationModule.class);

    /** Its time of modification is when the node last had all revocations. */
    public static final String LAST_CONTACT = "last-contact";

    private static final NodeCalls.Topic<Boolean, Long> CUT_OFF_MILLIS =
            new NodeCalls.Topic<>("cut-off-millis", Boolean.class, Long.class);
    private static final Duration MAX_EXTENSION = Duration.ofDays(365);

    @Override
    public void start(NodeContext node) throws IOException {
        IsolationLimit limit = node.snapshots().isolation();
        limit.set(node.settings().maxIsolation());
        StoppedVoter.start(node, limit);
        // Only the nodes of a region start without a majority.
        if (!node.settings().region().isEmpty()) {
            rememberContact(node, limit);
        }
        node.addWarning(() -> limit.isEnforced() || node.membership().view().isolated()
                ? limit.left().map(IsolationModule::warning)
                : Optional.empty());
        registerMetrics(
                node.metrics(), () -> limit.left().orElse(node.settings().maxIsolation()));
    }

    public static void registerMetrics(Metrics metrics, Supplier<Duration> left) {
        metrics.gauge(
                "weir.credentials.accepted.seconds",
                "How long this node still accepts credentials if it gets no revocations",
                () -> left.get().toSeconds());
    }

    private static void rememberContact(NodeContext node, IsolationLimit limit) throws IOException {
        Path file = node.settings().dataDir().resolve(LAST_CONTACT);
        if (Files.exists(file)) {
            limit.startedWith(Duration.between(
                    Files.getLastModifiedTime(file).toInstant(), node.clock().instant()));
        }
        limit.onContact(() -> {
            Instant now = node.clock().instant();
            node.blocking().execute(() -> recordContact(node.settings().dataDir(), now));
        });
        // An edge node starts with the state of its core node, so that state is as old as it is there.
        Function<Boolean, CompletionStage<Long>> ofCore = node.calls()
                .onCore(
                        CUT_OFF_MILLIS,
                        _ -> CompletableFuture.completedFuture(limit.cutOff().toMillis()));
        AtomicBoolean asked = new AtomicBoolean();
        node.snapshots().onActivate(snapshot -> {
            if (snapshot.revision() > 0 && !asked.getAndSet(true)) {
                ofCore.apply(true).thenAccept(millis -> limit.startedWith(Duration.ofMillis(millis)));
            }
        });
    }

    /** Records that the node is in a cluster and its data is in sync. Blocks. */
    public static void recordContact(Path dataDir, Instant now) {
        Path contact = dataDir.resolve(LAST_CONTACT);
        try {
            if (Files.notExists(contact)) {
                Files.createFile(contact, PrivateFiles.attributes(contact));
            }
            Files.setLastModifiedTime(contact, FileTime.from(now));
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", contact, e.getMessage());
        }
    }

    private static String warning(Duration left) {
        long minutes = left.toMinutes();
        String when = left.isZero() ? "" : minutes == 0 ? " in " + left.toSeconds() + " s" : " in " + minutes + " min";
        return "it gets no revocations, so it rejects credentials" + when
                + ". To accept them for longer, run this on its machine: weir isolation extend 4h";
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add((routes, ports, _) -> routes.add(
                "POST",
                "/v1/nodes/self/isolation",
                AdminRole.ADMIN,
                "lets this node accept credentials for longer while it gets no revocations",
                call -> extend(call, ports.isolation(), admin.clock().instant())));
    }

    private static HttpResponse extend(AdminRequest call, IsolationLimit limit, Instant now) {
        call.allowQuery("for");
        String expected = "a duration from 1s to 365d, such as 4h";
        String text = call.requiredQuery("for", expected);
        Duration time = Units.duration(text)
                .filter(given -> given.toSeconds() >= 1 && given.compareTo(MAX_EXTENSION) <= 0)
                .orElseThrow(() -> AdminException.invalidValue("for", text, expected));
        if (!call.caller().hasOwnToken()) {
            throw AdminException.of(
                    403,
                    "node-token-needed",
                    "The call needs the token of the node",
                    "Any other token may have been revoked. Use the file admin-token of the node's data directory.");
        }
        if (!limit.extend(time)) {
            throw AdminException.of(
                    409,
                    "not-isolated",
                    "The node is not isolated",
                    "It gets all revocations, so there is nothing to extend. For later cuts, set weir.max-isolation.");
        }
        String until = now.plus(time).toString();
        call.attempt().changed(List.of("credentials are accepted until " + until));
        return AdminResponses.ok(new IsolationReport(until));
    }
}
