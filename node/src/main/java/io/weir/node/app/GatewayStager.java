package io.weir.node.app;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.node.certificates.NodeCertificates;
import io.weir.node.configuration.Stager;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.accept.ListenerSet;
import io.weir.node.feature.NodeContext;
import io.weir.node.routing.FormerRouteTable;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.state.Compilation;
import io.weir.node.state.Occasion;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.support.WatchedFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.text.StoredText;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stages a revision on a blocking executor: loads certificates, compiles it and opens its sockets. */
final class GatewayStager implements Stager {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayStager.class);

    private static final int POLLS_PER_RETRY = 10;
    private static final String SECRET = "secret:";

    private final NodeCertificates certificates;
    private final InstantSource clock;
    private final NodeContext node;
    private final SnapshotCompiler compiler;
    private final DataPlane dataPlane;
    private final Snapshots snapshots;
    private final Executor blocking;
    /** Those of the live revision. */
    private volatile WatchedFiles files = new WatchedFiles();
    /** Changed files that could not be used. The cause may lie elsewhere and go away. */
    private volatile List<Path> unused = List.of();

    /** The named secrets that have changed since the last poll. They are reported like files. */
    private final Queue<Path> changedSecrets = new ConcurrentLinkedQueue<>();

    private long polls;

    /** Revisions that are neither activated nor discarded yet. */
    private final Set<Staged> pending = ConcurrentHashMap.newKeySet();

    GatewayStager(
            NodeCertificates certificates,
            NodeContext node,
            SnapshotCompiler compiler,
            DataPlane dataPlane,
            Snapshots snapshots,
            Executor blocking,
            InstantSource clock) {
        this.clock = clock;
        this.certificates = certificates;
        this.node = node;
        this.compiler = compiler;
        this.dataPlane = dataPlane;
        this.snapshots = snapshots;
        this.blocking = blocking;
    }

    @Override
    public CompletionStage<Staged> stage(
            long revision, String documentHash, GatewayConfig document, Occasion occasion, Compilation compilation) {
        return CompletableFuture.supplyAsync(
                () -> {
                    compilation.workOn("its files and certificates");
                    node.checkRevision(document, snapshots.current().document(), occasion);
                    if (occasion == Occasion.CHANGE) {
                        checkNewBundles(document);
                        return StoredText.rejectingNew(
                                () -> prepare(revision, documentHash, document, occasion, compilation));
                    }
                    return prepare(revision, documentHash, document, occasion, compilation);
                },
                blocking);
    }

    /** Not while a revision is staged, so that the heap holds only one of them. Blocks. */
    synchronized Snapshot candidate(GatewayConfig document) {
        return compiler.compileCandidate(document);
    }

    @Override
    public void compileOnly(GatewayConfig document) {
        checkNewBundles(document);
        StoredText.rejectingNew(() -> candidate(document));
    }

    /** A file that is live already never rejects a change, even if it has expired since. */
    private void checkNewBundles(GatewayConfig document) {
        Set<SecretRef> live = NodeCertificates.references(snapshots.current().document());
        certificates.check(document, ref -> ref.kind() == SecretRef.Kind.BUNDLE && !live.contains(ref));
    }

    @Override
    public void checkSecret(GatewayConfig document, SecretRef secret) {
        certificates.check(document, secret::equals);
        StoredText.rejectingNew(() -> candidate(document));
        node.checkLiveRevision(document);
    }

    /** The next {@link #reloadFiles} uses the new value. Never blocks. */
    void onSecretChanged(String name) {
        changedSecrets.add(Path.of(SECRET + name));
    }

    /** Compiles the live revision again if one of its files or a secret has changed. Blocks. Returns whether there are files to watch. */
    synchronized boolean reloadFiles() {
        if (!pending.isEmpty()) {
            return true;
        }
        reloadChanged();
        return !files.isEmpty() || !unused.isEmpty();
    }

    private void reloadChanged() {
        List<Path> changed = new ArrayList<>(files.poll());
        for (Path secret = changedSecrets.poll(); secret != null; secret = changedSecrets.poll()) {
            if (snapshots.current().revision() > 0) {
                changed.add(secret);
            }
        }
        if (changed.isEmpty() && (unused.isEmpty() || ++polls % POLLS_PER_RETRY != 0)) {
            return;
        }
        List<Path> due =
                Stream.concat(unused.stream(), changed.stream()).distinct().toList();
        Snapshot live = snapshots.current();
        // The new contents may name further files.
        WatchedFiles.Partial<Snapshot> read = files.recordingEach(
                () -> compiler.compile(live.revision(), live.documentHash(), live.document()),
                due.stream().anyMatch(path -> path.toString().startsWith(SECRET)));
        unused = read.result().isPresent() ? read.rejected() : due;
        read.result().ifPresent(snapshot -> {
            snapshots.replace(snapshot);
            LOG.info(
                    "files of revision {} were read again: {}",
                    live.revision(),
                    due.stream().filter(path -> !unused.contains(path)).toList());
        });
        if (!changed.isEmpty() && !unused.isEmpty()) {
            LOG.warn(
                    "changed files {} cannot be used, and the previous contents stay in use: {}",
                    unused,
                    read.reason());
        }
    }

    /** For {@code weir status}. The reason may quote a file, so only the log has it. */
    Optional<String> warning() {
        return Optional.of(unused)
                .filter(paths -> !paths.isEmpty())
                .map(paths -> "the changed files " + paths
                        + " cannot be used, and their previous contents stay in use; the log has the reason");
    }

    private synchronized Staged prepare(
            long revision, String documentHash, GatewayConfig document, Occasion occasion, Compilation compilation) {
        NodeCertificates.Staged loaded = certificates.stage(document, occasion);
        try {
            WatchedFiles read = new WatchedFiles();
            Snapshot snapshot;
            try {
                snapshot = read.recording(() -> compiler.compile(revision, documentHash, document, compilation));
            } catch (StagingException e) {
                if (files.changedSinceUse().isEmpty() || compilesLive()) {
                    throw e;
                }
                read = files.withPreviousContents();
                snapshot = read.recording(() -> compiler.compile(revision, documentHash, document, compilation));
            }
            if (occasion == Occasion.CHANGE) {
                snapshot.requireNoNewClosedRoute(snapshots.current());
            }
            return staged(loaded, snapshot, read, dataPlane.stage(snapshot));
        } catch (RuntimeException e) {
            loaded.discard();
            throw e;
        }
    }

    /** If not, its files have become unusable, which is no reason to reject a change. */
    private boolean compilesLive() {
        try {
            compiler.compileCandidate(snapshots.current().document());
            return true;
        } catch (StagingException _) {
            return false;
        }
    }

    private Staged staged(
            NodeCertificates.Staged loaded, Snapshot snapshot, WatchedFiles read, ListenerSet.Staged sockets) {
        Staged staged = new Staged() {
            @Override
            public synchronized void activate() {
                if (!pending.contains(this)) {
                    return;
                }
                loaded.activate();
                Snapshot before = snapshots.current();
                snapshots.activate(snapshot);
                sockets.activate();
                snapshots.formerRoutes =
                        FormerRouteTable.after(snapshots.formerRoutes, before, snapshot, clock.millis());
                files = read;
                unused = read.substituted();
                pending.remove(this);
            }

            @Override
            public synchronized void discard() {
                if (pending.remove(this)) {
                    sockets.discard();
                    loaded.discard();
                }
            }
        };
        pending.add(staged);
        return staged;
    }
}
