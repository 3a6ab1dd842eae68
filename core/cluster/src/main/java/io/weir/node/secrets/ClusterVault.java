package io.weir.node.secrets;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The vault in the replicated log, with one entry for each record. */
public final class ClusterVault implements Vault {
    private static final String SET = "vault";
    private static final Duration SEAL_AGAIN = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterVault.class);

    private final ActorSystem<?> system;
    private final Sealer sealing;
    private final ClusterLog log;
    private final ConcurrentMap<RecordId, Kept> records = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Consumer<RecordId>> listeners = new CopyOnWriteArrayList<>();

    /** @param content null if it cannot be decrypted here */
    private record Kept(String encrypted, byte @Nullable [] content) {
        @Override
        public String toString() {
            return content == null ? "unreadable" : "readable";
        }
    }

    private ClusterVault(ActorSystem<?> system, Sealer sealing) {
        this.system = system;
        this.sealing = sealing;
        this.log = ClusterLog.get(system);
    }

    /** Subscribes to the cluster's records. */
    public static ClusterVault start(ActorSystem<?> system, Sealer sealing) {
        ClusterVault vault = new ClusterVault(system, sealing);
        vault.log.subscribe(SET, texts -> texts.forEach((id, text) -> vault.onUpdate(RecordId.parse(id), text)));
        Periodic.start(system, "vault", SEAL_AGAIN, vault::sealAgain);
        return vault;
    }

    /** Whether an entry of the vault's set can be decrypted. */
    public static boolean isReadable(Sealer sealing, String id, String text) {
        RecordId parsed = RecordId.parse(id);
        return sealing.open(parsed.kind(), parsed.name(), Base64.getDecoder().decode(text)) != null;
    }

    /** The text of an entry of the vault's set under another secret. Empty if {@code from} cannot decrypt it. */
    public static Optional<String> sealedAnew(Sealer from, Sealer to, String id, String text) {
        RecordId parsed = RecordId.parse(id);
        return Optional.ofNullable(from.open(
                        parsed.kind(), parsed.name(), Base64.getDecoder().decode(text)))
                .map(content -> Base64.getEncoder().encodeToString(to.seal(parsed.kind(), parsed.name(), content)));
    }

    @Override
    public boolean isAvailable() {
        return sealing.isAvailable();
    }

    @Override
    public Optional<byte[]> get(RecordId id) {
        Kept kept = records.get(id);
        return kept == null ? Optional.empty() : Optional.ofNullable(kept.content());
    }

    @Override
    public boolean isUnreadable(RecordId id) {
        Kept kept = records.get(id);
        return kept != null && kept.content() == null;
    }

    @Override
    public Set<String> names(String kind) {
        Set<String> names = new TreeSet<>();
        records.forEach((id, _) -> {
            if (id.kind().equals(kind)) {
                names.add(id.name());
            }
        });
        return names;
    }

    @Override
    public void onChange(Consumer<RecordId> listener) {
        listeners.add(listener);
    }

    @Override
    public CompletionStage<Optional<byte[]>> fetch(RecordId id) {
        return log.catchUp(ClusterLog.TIMEOUT).handle((_, _) -> get(id));
    }

    @Override
    public CompletionStage<Optional<byte[]>> fetchAgreed(RecordId id) {
        return log.catchUp(ClusterLog.TIMEOUT).thenApply(_ -> get(id));
    }

    @Override
    public CompletionStage<WriteQuorum> put(RecordId id, byte[] content) {
        checkRoom(id, content);
        return write(id, sealed(id, content));
    }

    @Override
    public CompletionStage<Boolean> replace(RecordId id, Optional<byte[]> before, byte[] content) {
        checkRoom(id, content);
        Kept kept = records.get(id);
        if (kept == null ? before.isPresent() : before.isEmpty() || !Arrays.equals(kept.content(), before.get())) {
            return CompletableFuture.completedFuture(false);
        }
        Command command = new Command(
                List.of(Change.put(SET, id.toString(), kept == null ? "" : kept.encrypted())),
                List.of(Change.put(SET, id.toString(), sealed(id, content))));
        return log.write(command, ClusterLog.TIMEOUT).thenApply(Optional::isPresent);
    }

    private void checkRoom(RecordId id, byte[] content) {
        if (content.length > MAX_BYTES) {
            throw new IllegalArgumentException("it has more than " + MAX_BYTES + " bytes");
        }
        if (get(id).isEmpty() && records.size() >= MAX_RECORDS) {
            throw new IllegalArgumentException("the cluster keeps " + MAX_RECORDS + " records already");
        }
    }

    @Override
    public CompletionStage<WriteQuorum> remove(RecordId id) {
        return write(id, "");
    }

    private CompletionStage<WriteQuorum> write(RecordId id, String sealed) {
        return log.writeAndReport(Command.of(SET, Map.of(id.toString(), sealed)))
                .thenApply(result -> {
                    if (!result.stored()) {
                        throw new NotReplicatedException(id.toString(), "no reply");
                    }
                    return result.everywhere() ? WriteQuorum.EVERY_NODE : WriteQuorum.MAJORITY;
                });
    }

    private String sealed(RecordId id, byte[] content) {
        return Base64.getEncoder().encodeToString(sealing.seal(id.kind(), id.name(), content));
    }

    private void onUpdate(RecordId id, String text) {
        if (text.isEmpty()) {
            records.remove(id);
        } else {
            records.put(id, new Kept(text, open(id, text)));
        }
        listeners.forEach(listener -> listener.accept(id));
    }

    private byte @Nullable [] open(RecordId id, String sealed) {
        byte[] content = sealing.open(id.kind(), id.name(), Base64.getDecoder().decode(sealed));
        if (content == null) {
            LOG.error(
                    "{} cannot be decrypted on this node: it was encrypted with another secret, or modified ({})",
                    id,
                    sealing.isAvailable()
                            ? "is weir.cluster.secret-file the same on all nodes?"
                            : Sealer.NO_SECRET_MESSAGE);
        }
        return content;
    }

    /** After a rotation, one member re-encrypts old records so that the former secret can be dropped. */
    void sealAgain() {
        if (Members.of(system).leads()) {
            records.forEach((id, kept) -> {
                if (kept.content() != null
                        && sealing.isOutdated(Base64.getDecoder().decode(kept.encrypted()))) {
                    sealAgain(id, kept.encrypted(), sealed(id, kept.content()));
                }
            });
        }
    }

    /** Any concurrent write wins. */
    private void sealAgain(RecordId id, String before, String sealed) {
        LOG.info("{} was encrypted again with the first secret", id);
        log.publish(new Command(
                List.of(Change.put(SET, id.toString(), before)), List.of(Change.put(SET, id.toString(), sealed))));
    }

    @Override
    public String toString() {
        return "a vault";
    }
}
