package io.weir.node.upgrade;

import io.weir.node.cluster.Home;
import io.weir.node.cluster.SystemActors;
import io.weir.node.upgrade.OldEntries.EntryShards;
import io.weir.node.upgrade.OldEntries.SyncState;
import io.weir.protocol.cluster.EntryMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * One set of {@link OldEntries} on an edge node. Its {@link Home} sends each change. It has caught up when it has fetched the
 * shards that differ from those of a home that has caught up. Confined to one actor.
 */
final class EdgeEntries {
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LAST_RETRY = Duration.ofSeconds(16);

    /** A change that another node waits for should have arrived by then. */
    private static final Duration PUSH_TIMEOUT = Duration.ofMillis(400);

    private final ActorSystem<?> system;
    private final EntryShards shards;
    private final SyncState catchUp;
    private final EntryCopies copies;
    private final Home home;
    private final ActorRef<Runnable> actor;
    private Cancellable retry = Cancellable.alreadyCancelled();
    private boolean syncing;
    private int look;
    private int begun;

    private EdgeEntries(ActorSystem<?> system, EntryShards shards, SyncState catchUp, OldEntries.Listener listener) {
        this.system = system;
        this.shards = shards;
        this.catchUp = catchUp;
        copies = new EntryCopies(system, shards, listener);
        home = Home.get(system);
        actor = SystemActors.tasks(system, shards.actor(), Props.empty());
    }

    /** @return starts a new comparison; any thread */
    static Runnable start(ActorSystem<?> system, EntryShards shards, SyncState catchUp, OldEntries.Listener listener) {
        EdgeEntries entries = new EdgeEntries(system, shards, catchUp, listener);
        Runnable sync = () -> entries.actor.tell(entries::sync);
        SystemActors.receive(system, shards.wire(), entries.actor, entries::onMessage);
        entries.home.onChange(sync);
        entries.home.onRepair(() -> entries.actor.tell(entries::syncUnlessUnderWay));
        return sync;
    }

    private void sync() {
        begun = catchUp.begin();
        look++;
        request(false, FIRST_RETRY);
    }

    /** A repeated request keeps its number, so that a slow reply still counts. */
    private void request(boolean byShard, Duration timeout) {
        retry.cancel();
        Optional<Address> core = home.address();
        syncing = core.isPresent();
        if (core.isEmpty()) {
            catchUp.lost();
            return;
        }
        SystemActors.on(system, core.get(), shards.wire())
                .tell(new EntryMessage.Sync(
                        system.address().toString(), look, copies.digest(), byShard ? copies.digests() : null));
        int asked = look;
        retry = SystemActors.later(system, actor, timeout, () -> {
            if (look == asked) {
                request(byShard, timeout.compareTo(LAST_RETRY) < 0 ? timeout.multipliedBy(2) : timeout);
            }
        });
    }

    private void onMessage(EntryMessage message) {
        if (message instanceof EntryMessage.Synced synced && synced.look() == look) {
            synced.shards().forEach(copies::replace);
            look++;
            if (synced.complete()) {
                retry.cancel();
                syncing = false;
                catchUp.end(begun);
            } else {
                request(true, FIRST_RETRY);
            }
        } else if (message instanceof EntryMessage.Push push && home.is(push.core())) {
            Map<String, String> now = new HashMap<>(copies.texts(push.shard()));
            now.putAll(push.texts());
            now.values().removeIf(String::isEmpty);
            copies.replace(push.shard(), now);
            if (copies.digest(push.shard()) != push.digest()) {
                syncUnlessUnderWay();
            }
        } else if (message instanceof EntryMessage.Await await && !copies.await(await)) {
            SystemActors.later(system, actor, PUSH_TIMEOUT, () -> {
                if (!copies.has(await)) {
                    syncUnlessUnderWay();
                }
            });
        }
    }

    private void syncUnlessUnderWay() {
        if (!syncing) {
            sync();
        }
    }
}
