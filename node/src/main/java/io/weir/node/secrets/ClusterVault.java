package io.weir.node.secrets;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.RecentMembers;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ORSetKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The vault in durable distributed data. Each record is a separate entry, listed in an index, to keep gossip small. */
public final class ClusterVault implements Vault {
    private static final String PREFIX = "durable-vault-";
    private static final String REMOVED = "";
    private static final Duration SEAL_AGAIN = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterVault.class);

    private final ActorSystem<?> system;
    private final Sealer sealing;
    private final RecentMembers recent;
    private final SelfUniqueAddress self;
    private final ReplicatedValue<ORSet<String>> index;
    private final ConcurrentMap<RecordId, ReplicatedValue<LWWRegister<String>>> followed = new ConcurrentHashMap<>();
    private final ConcurrentMap<RecordId, Kept> records = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Consumer<RecordId>> listeners = new CopyOnWriteArrayList<>();

    /**
     * The local copy of a record.
     *
     * @param sealed empty if removed
     * @param written orders the record's writes
     * @param content null if removed or not decryptable here
     */
    private record Kept(String sealed, long written, byte @Nullable [] content) {
        boolean isThere() {
            return !sealed.equals(REMOVED);
        }

        @Override
        public String toString() {
            return content == null ? "unreadable" : "readable";
        }
    }

    private ClusterVault(ActorSystem<?> system, Sealer sealing) {
        this.system = system;
        this.sealing = sealing;
        this.recent = RecentMembers.get(system);
        this.self = ReplicatedValue.self(system);
        this.index = new ReplicatedValue<>(system, ORSetKey.create(PREFIX + "index"), ORSet.create());
    }

    /** Subscribes to the cluster's records. */
    public static ClusterVault start(ActorSystem<?> system, Sealer sealing) {
        ClusterVault vault = new ClusterVault(system, sealing);
        vault.index.subscribe(names -> names.getElements().forEach(name -> vault.follow(RecordId.parse(name))));
        Periodic.start(system, "vault", SEAL_AGAIN, vault::sealAgain);
        return vault;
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
        return kept != null && kept.isThere() && kept.content() == null;
    }

    @Override
    public Set<String> names(String kind) {
        Set<String> names = new TreeSet<>();
        records.forEach((id, kept) -> {
            if (id.kind().equals(kind) && kept.isThere()) {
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
        return value(id).read().thenApply(found -> {
            found.ifPresent(register -> onUpdate(id, register));
            return get(id);
        });
    }

    @Override
    public CompletionStage<Optional<byte[]>> fetchAgreed(RecordId id) {
        return value(id).readMajority().thenApply(found -> {
            found.ifPresent(register -> onUpdate(id, register));
            return get(id);
        });
    }

    @Override
    public CompletionStage<WriteQuorum> put(RecordId id, byte[] content) {
        if (content.length > MAX_BYTES) {
            throw new IllegalArgumentException("it has more than " + MAX_BYTES + " bytes");
        }
        if (get(id).isEmpty() && records.values().stream().filter(Kept::isThere).count() >= MAX_RECORDS) {
            throw new IllegalArgumentException("the cluster keeps " + MAX_RECORDS + " records already");
        }
        return write(id, sealed(id, content))
                .thenCombine(index.update(all -> all.add(self, id.toString())), WriteQuorum::and);
    }

    @Override
    public CompletionStage<WriteQuorum> remove(RecordId id) {
        return write(id, REMOVED).thenCombine(index.update(all -> all.remove(self, id.toString())), WriteQuorum::and);
    }

    private CompletionStage<WriteQuorum> write(RecordId id, String sealed) {
        follow(id);
        ReplicatedValue<LWWRegister<String>> value = value(id);
        Predicate<WriteQuorum> enough = recent.beforeWrite();
        // The writer reads its own write at once; subscribers are notified shortly after.
        return value.update(register -> register.withValue(self, sealed))
                .thenCompose(reach -> value.local().thenApply(found -> {
                    found.ifPresent(register -> onUpdate(id, register));
                    if (!enough.test(reach)) {
                        throw new NotReplicatedException(PREFIX + id, reach);
                    }
                    return reach;
                }));
    }

    private String sealed(RecordId id, byte[] content) {
        return Base64.getEncoder().encodeToString(sealing.seal(id.kind(), id.name(), content));
    }

    private ReplicatedValue<LWWRegister<String>> value(RecordId id) {
        ReplicatedValue<LWWRegister<String>> known = followed.get(id);
        return known == null
                ? new ReplicatedValue<>(
                        system,
                        LWWRegisterKey.create(PREFIX + id),
                        LWWRegister.create(self, REMOVED, (now, text) -> 0L))
                : known;
    }

    private void follow(RecordId id) {
        ReplicatedValue<LWWRegister<String>> value = value(id);
        if (followed.putIfAbsent(id, value) == null) {
            value.subscribe(register -> onUpdate(id, register));
        }
    }

    private void onUpdate(RecordId id, LWWRegister<String> register) {
        if (storeIfNewer(id, register)) {
            listeners.forEach(listener -> listener.accept(id));
        }
    }

    /** A read result may arrive after a newer notification. */
    private synchronized boolean storeIfNewer(RecordId id, LWWRegister<String> register) {
        String sealed = register.getValue();
        Kept before = records.get(id);
        if (before == null ? sealed.equals(REMOVED) : before.written() >= register.timestamp()) {
            return false;
        }
        boolean removed = sealed.equals(REMOVED);
        records.put(id, new Kept(sealed, register.timestamp(), removed ? null : open(id, sealed)));
        return true;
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
                        && sealing.isOutdated(Base64.getDecoder().decode(kept.sealed()))) {
                    sealAgain(id, kept.sealed(), sealed(id, kept.content()));
                }
            });
        }
    }

    /** Does not use the current time as timestamp, so that any concurrent write wins. */
    private void sealAgain(RecordId id, String before, String sealed) {
        LOG.info("{} was encrypted again with the first secret", id);
        value(id)
                .update(register -> register.getValue().equals(before)
                        ? register.withValue(self, sealed, (written, text) -> written + 1)
                        : register);
    }

    @Override
    public String toString() {
        return "a vault";
    }
}
