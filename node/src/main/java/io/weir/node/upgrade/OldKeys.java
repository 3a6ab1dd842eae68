package io.weir.node.upgrade;

import io.weir.config.formation.ControlPlaneConfig;
import io.weir.node.cluster.Replica;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ORSetKey;
import org.apache.pekko.cluster.ddata.ReplicatedData;

/** Reads the sets of the log from the durable keys of distributed data, where releases up to 0.3.0 have stored them. */
final class OldKeys {
    static final String QUOTAS = Change.UNFOLLOWED + "quota-";

    private static final String VAULT = "vault";
    private static final String DRAINS = "drains";
    private static final String COOKIE_KEYS = "cookie-keys";
    private static final String PREFIX = ControlPlaneConfig.DURABLE_PREFIX;
    private static final String VAULT_INDEX = PREFIX + "vault-index";
    private static final Key<ORSet<String>> COOKIES = ORSetKey.create(PREFIX + COOKIE_KEYS);
    private static final Key<LWWMap<String, Boolean>> DRAINED = LWWMapKey.create(PREFIX + DRAINS);
    private static final String RECORD = PREFIX + VAULT + "-";
    private static final String SHEETS = PREFIX + "weir-quota-";
    private static final int READS = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private OldKeys() {}

    private static Map<String, String> drains(LWWMap<String, Boolean> all) {
        return all.getEntries().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue() ? "true" : ""));
    }

    private static Map<String, String> cookies(ORSet<String> all) {
        return all.getElements().stream()
                .collect(Collectors.toMap(text -> text.substring(0, text.indexOf(':')), text -> text));
    }

    /** The durable keys of this core node. */
    static CompletionStage<List<String>> ids(ActorSystem<?> system) {
        return PrivateActors.keyIds(
                        DistributedData.get(Adapter.toClassic(system)).replicator(), TIMEOUT)
                .thenApply(
                        ids -> ids.stream().filter(id -> id.startsWith(PREFIX)).toList());
    }

    /** The entries under these keys. Fails unless each read has its quorum. */
    static CompletionStage<List<Change>> read(ActorSystem<?> system, List<String> ids, Quorum quorum) {
        CompletionStage<List<Change>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (int from = 0; from < ids.size(); from += READS) {
            List<String> some = ids.subList(from, Math.min(ids.size(), from + READS));
            all = all.thenCompose(found -> {
                List<CompletableFuture<Command>> reads = some.stream()
                        .map(id -> read(system, id, quorum).toCompletableFuture())
                        .toList();
                return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                        .thenApply(_ -> {
                            reads.forEach(read -> found.addAll(read.join().changes()));
                            return found;
                        });
            });
        }
        return all;
    }

    private static CompletionStage<Command> read(ActorSystem<?> system, String id, Quorum quorum) {
        if (id.equals(VAULT_INDEX)) {
            return CompletableFuture.completedFuture(Command.of(List.of()));
        } else if (id.equals(COOKIES.id())) {
            return read(system, COOKIES, quorum, COOKIE_KEYS, OldKeys::cookies);
        } else if (id.equals(DRAINED.id())) {
            return read(system, DRAINED, quorum, DRAINS, OldKeys::drains);
        } else if (id.startsWith(RECORD)) {
            String name = id.substring(RECORD.length());
            return read(
                    system, LWWRegisterKey.<String>create(id), quorum, VAULT, value -> Map.of(name, value.getValue()));
        }
        // All other sets are spread over maps, whose keys end with a number.
        String set = id.startsWith(SHEETS)
                ? QUOTAS + id.substring(SHEETS.length())
                : id.substring(PREFIX.length(), id.lastIndexOf('-'));
        return read(system, LWWMapKey.<String, String>create(id), quorum, set, LWWMap::getEntries);
    }

    private static <D extends ReplicatedData> CompletionStage<Command> read(
            ActorSystem<?> system, Key<D> key, Quorum quorum, String set, Function<D, Map<String, String>> texts) {
        return Replica.of(system).read(key, quorum, TIMEOUT).thenApply(found -> {
            if (found.outcome() != Outcome.CONFIRMED) {
                throw new NotReplicatedException(key.id(), found.outcome());
            }
            return Command.of(set, found.value().map(texts).orElse(Map.of()));
        });
    }
}
