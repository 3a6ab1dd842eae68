package io.weir.node.cluster;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.OneForOneStrategy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.cluster.ddata.DurableStore.Store;
import org.apache.pekko.cluster.ddata.DurableStore.StoreReply;
import org.apache.pekko.japi.pf.DeciderBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * The store of durable distributed data: it passes writes to the disk's store, and repeats those that fail. The
 * replicator applies a change before it is stored and never stores it again, so a restart would undo a change that
 * was made on a full disk, even long after the disk has recovered.
 */
public final class RetryingStore extends AbstractActorWithTimers {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingStore.class);

    private final ActorRef disk;
    private final Duration retryInterval;

    /** The newest write of each key, until the disk has confirmed it. */
    private final Map<String, Store> unconfirmed = new LinkedHashMap<>();

    private boolean failing;

    private record Result(Store store, boolean written, boolean repeated) {}

    private enum Timer {
        RETRY
    }

    /** @param config the section {@code durable} of the replicator's settings */
    public RetryingStore(Config config) throws ClassNotFoundException {
        retryInterval = config.getDuration("weir.retry-interval");
        disk = getContext()
                .actorOf(Props.create(Class.forName(config.getString("weir.disk-store-class")), config)
                        .withDispatcher(config.getString("use-dispatcher")));
    }

    /** The replicator decides what a failure to load means. */
    @Override
    public SupervisorStrategy supervisorStrategy() {
        return new OneForOneStrategy(DeciderBuilder.matchAny(failure -> SupervisorStrategy.escalate())
                .build());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Store.class, store -> {
                    unconfirmed.put(store.key(), store);
                    write(store, false);
                })
                .match(Result.class, this::onResult)
                .matchEquals(Timer.RETRY, timer -> repeatNext())
                .matchAny(message -> disk.forward(message, getContext()))
                .build();
    }

    private void write(Store store, boolean repeated) {
        StoreReply reply =
                new StoreReply(new Result(store, true, repeated), new Result(store, false, repeated), getSelf());
        disk.tell(new Store(store.key(), store.data(), Option.apply(reply)), getSelf());
    }

    private void onResult(Result result) {
        if (!result.repeated && result.store.reply().isDefined()) {
            StoreReply reply = result.store.reply().get();
            reply.replyTo().tell(result.written ? reply.successMsg() : reply.failureMsg(), getSelf());
        }
        if (result.written) {
            unconfirmed.remove(result.store.key(), result.store);
            if (result.repeated) {
                repeatNext();
            }
        } else {
            if (!failing) {
                LOG.error("changes such as revocations cannot be written to the data directory. They are in effect,"
                        + " but this node loses them if it stops before the disk has room");
            }
            failing = true;
            if (!getTimers().isTimerActive(Timer.RETRY)) {
                getTimers().startSingleTimer(Timer.RETRY, Timer.RETRY, retryInterval);
            }
        }
    }

    /** One key at a time, so that a disk that is still full gets one write in each interval. */
    private void repeatNext() {
        if (!unconfirmed.isEmpty()) {
            write(unconfirmed.values().iterator().next(), true);
        } else if (failing) {
            failing = false;
            LOG.info("all changes are written to the data directory again");
        }
    }
}
