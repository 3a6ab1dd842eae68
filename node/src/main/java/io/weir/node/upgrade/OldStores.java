package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.EdgeReplica;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Predecessor;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.support.ReplicationResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;

/** Reads and writes the sets of the log as release 0.3.0 does, and fills this node's copy from there. Thread-safe, never blocks. */
final class OldStores implements Predecessor {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final SelfUniqueAddress self;
    private final AtomicLong digest = new AtomicLong();
    private final Map<String, OldEntries> sharded = new HashMap<>();
    private final Set<String> records = ConcurrentHashMap.newKeySet();
    private final Map<Object, CompletableFuture<?>> writing = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private boolean frozen;

    /** @param configured completes when the copy has the live revision */
    OldStores(ActorSystem<?> system, CompletionStage<?> configured) {
        this.system = system;
        log = ClusterLog.get(system);
        self = ReplicatedValue.self(system);
        OldKeys.SHARDS.forEach((set, shards) -> {
            // A member without them never replies.
            if (!set.startsWith("kubernetes") || Members.of(system).self().hasRole(Members.KUBERNETES_ROLE)) {
                sharded.put(
                        set,
                        OldEntries.start(
                                system,
                                new OldEntries.EntryShards(set, shards, digest),
                                texts -> log.preload(set, texts)));
            }
        });
        drains().subscribe(all -> log.preload(OldKeys.DRAINS, OldKeys.drains(all)));
        cookies().subscribe(all -> log.preload(OldKeys.COOKIE_KEYS, OldKeys.cookies(all)));
        index().subscribe(names -> names.getElements().forEach(this::follow));
        CompletionStage<?> all = configured;
        for (OldEntries entries : sharded.values()) {
            all = all.thenCompose(done -> entries.whenCaughtUp());
        }
        all.thenRun(this::loadValues);
    }

    private void loadValues() {
        index().readMajority()
                .thenCompose(names -> {
                    names.ifPresent(found -> found.getElements().forEach(this::follow));
                    Stream<CompletionStage<?>> vault = records.stream().map(id -> load(record(id), OldKeys.record(id)));
                    return allOf(Stream.concat(
                            vault, Stream.of(load(drains(), OldKeys.DRAINED), load(cookies(), OldKeys.COOKIES))));
                })
                .thenCompose(done -> applied())
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        loaded.complete(null);
                    } else if (isInCharge()) {
                        Periodic.scheduler(system).schedule(this::loadValues, TIMEOUT);
                    }
                });
    }

    private <D extends ReplicatedData> CompletionStage<?> load(ReplicatedValue<D> value, Key<D> key) {
        return value.readMajority()
                .thenCompose(
                        found -> EdgeReplica.refresh(system, Members.of(system).self(), key, TIMEOUT));
    }

    /** Completes when the listeners have all that was passed on so far. */
    private CompletionStage<Void> applied() {
        return log.preload(OldKeys.VAULT, Map.of());
    }

    private static CompletableFuture<Void> allOf(Stream<? extends CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    private void follow(String id) {
        if (records.add(id)) {
            record(id).subscribe(register -> log.preload(OldKeys.VAULT, Map.of(id, register.getValue())));
        }
    }

    private ReplicatedValue<LWWMap<String, Boolean>> drains() {
        return new ReplicatedValue<>(system, OldKeys.DRAINED, LWWMap.create());
    }

    private ReplicatedValue<ORSet<String>> cookies() {
        return new ReplicatedValue<>(system, OldKeys.COOKIES, ORSet.create());
    }

    private ReplicatedValue<ORSet<String>> index() {
        return new ReplicatedValue<>(system, OldKeys.VAULT_INDEX, ORSet.create());
    }

    private ReplicatedValue<LWWRegister<String>> record(String id) {
        return new ReplicatedValue<>(system, OldKeys.record(id), LWWRegister.create(self, "", (now, text) -> 0L));
    }

    private ReplicatedValue<LWWMap<String, String>> sheets(String set) {
        return new ReplicatedValue<>(system, OldKeys.sheets(set), LWWMap.create());
    }

    /** Later writes go to the log. Completes when those under way have ended. */
    synchronized CompletionStage<?> freeze() {
        frozen = true;
        return allOf(List.copyOf(writing.values()).stream()).exceptionally(failure -> null);
    }

    /** The move to the log was called off. */
    synchronized void thaw() {
        frozen = false;
    }

    @Override
    public synchronized boolean isInCharge() {
        return !frozen && !log.position().history().exists();
    }

    @Override
    public synchronized Optional<CompletionStage<ReplicationResult>> write(Command command, boolean reports) {
        if (!isInCharge()) {
            return Optional.empty();
        }
        // Commands with conditions only tidy up, which can wait for the log.
        CompletableFuture<ReplicationResult> done = command.conditions().isEmpty()
                        && !command.changes().isEmpty()
                ? write(
                                command.changes().get(0).set(),
                                command.changes().stream()
                                        .collect(Collectors.toMap(Change::id, Change::text, (first, last) -> last)),
                                reports)
                        .thenCompose(result -> applied().thenApply(any -> result))
                        .toCompletableFuture()
                : CompletableFuture.completedFuture(new ReplicationResult(List.of(), List.of(), false));
        Object id = new Object();
        writing.put(id, done);
        done.whenComplete((result, failure) -> writing.remove(id));
        return Optional.of(done);
    }

    private CompletionStage<ReplicationResult> write(String set, Map<String, String> texts, boolean reports) {
        OldEntries entries = sharded.get(set);
        if (entries != null) {
            return entries.write(texts, reports);
        } else if (set.startsWith(OldKeys.QUOTAS)) {
            return sheets(set)
                    .updateMajority(all -> entries(all, texts))
                    .thenApply(done -> result(WriteQuorum.MAJORITY));
        }
        CompletionStage<WriteQuorum> all = CompletableFuture.completedFuture(WriteQuorum.EVERY_NODE);
        for (Map.Entry<String, String> one : texts.entrySet()) {
            all = all.thenCombine(writeValue(set, one.getKey(), one.getValue()), WriteQuorum::and);
        }
        return all.thenApply(this::result);
    }

    /** Deltas of many partitions would be sent in one message, which could exceed a frame. */
    private LWWMap<String, String> entries(LWWMap<String, String> before, Map<String, String> texts) {
        return OldEntries.with(before, texts, self).resetDelta();
    }

    private CompletionStage<WriteQuorum> writeValue(String set, String id, String text) {
        if (set.equals(OldKeys.DRAINS)) {
            return drains().update(all -> all.put(self, id, !text.isEmpty()));
        } else if (set.equals(OldKeys.COOKIE_KEYS)) {
            return cookies().update(all -> all.add(self, text));
        }
        follow(id);
        return record(id)
                .update(register -> register.withValue(self, text))
                .thenCombine(
                        index().update(all -> text.isEmpty() ? all.remove(self, id) : all.add(self, id)),
                        WriteQuorum::and);
    }

    /** A quorum does not say who is missing, so all others may be. */
    private ReplicationResult result(WriteQuorum quorum) {
        Members members = Members.of(system);
        Map<Boolean, List<String>> names = members.expected().stream()
                .collect(Collectors.partitioningBy(
                        member -> quorum == WriteQuorum.EVERY_NODE || members.isSelf(member),
                        Collectors.mapping(Members::name, Collectors.toList())));
        return new ReplicationResult(names.getOrDefault(true, List.of()), names.getOrDefault(false, List.of()), true);
    }

    @Override
    public CompletionStage<Map<String, String>> read(String set) {
        return sheets(set).readMajority().thenApply(found -> found.map(LWWMap::getEntries)
                .orElse(Map.of()));
    }

    @Override
    public CompletionStage<Void> whenCaughtUp() {
        return loaded;
    }

    @Override
    public boolean caughtUp() {
        return loaded.isDone() && sharded.values().stream().allMatch(OldEntries::caughtUp);
    }

    @Override
    public void wasAway() {
        sharded.values().forEach(OldEntries::wasAway);
    }

    @Override
    public long digest() {
        return digest.get();
    }
}
