package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.Command;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.Thresholds;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import tools.jackson.databind.node.ObjectNode;

/** Runs the feed and the deliveries on the node that leads. Without {@code webhooks}, nothing runs and nothing is sent. Thread-safe. */
public final class ClusterEvents {
    private static final long DAY_SECONDS = 86_400;

    private final ActorSystem<?> system;
    private final Snapshots snapshots;
    private final InstantSource clock;
    private final BlockingLog log;
    private final Outbox outbox;
    private final ConsumerWatch consumers;
    private final EventFeed feed;
    private final WebhookSender sender;
    private final LeaderLoop feeding;
    private final Map<String, LeaderLoop> queues = new ConcurrentHashMap<>();
    private volatile boolean used;
    private volatile BooleanSupplier isCurrent = () -> false;

    private volatile long cleanedRevision;

    // Confined to the feed's loop.
    private long sweptDay;

    public ClusterEvents(
            ActorSystem<?> system,
            Snapshots snapshots,
            StoredConsumers stored,
            HttpCalls http,
            Secrets secrets,
            InstantSource clock) {
        this.system = system;
        this.snapshots = snapshots;
        this.clock = clock;
        log = new BlockingLog(ClusterLog.get(system));
        outbox = new Outbox(this::receivers, () -> log.log().position().index(), clock);
        consumers = new ConsumerWatch(outbox, log, stored);
        feed = new EventFeed(log);
        sender = new WebhookSender(http, secrets, clock);
        feeding = new LeaderLoop(system, clock, "events", this::feed);
        log.log().subscribe(Outbox.SIGNAL, texts -> {
            used |= !texts.isEmpty();
            wake();
        });
        snapshots.onActivate(_ -> wake());
        Members.onChange(system, this::wake);
    }

    /** @param runsLatest whether this node runs the configuration that its copy of the log has */
    public void start(BooleanSupplier runsLatest) {
        isCurrent = runsLatest;
        wake();
    }

    public ConsumerStore.Observer ofConsumers() {
        return consumers;
    }

    /** Adds an event to the command that causes it. */
    public Command with(Command command, String type, Map<String, ?> data) {
        return outbox.with(command, List.of(new Event(type, (ObjectNode) Event.tree(data))), false);
    }

    public Thresholds thresholds() {
        return new ThresholdEvents(outbox, log.log());
    }

    /**
     * Reads the secrets of the receivers. Blocks.
     *
     * @throws StagingException if one cannot be used
     */
    public void check(List<Webhook> receivers) {
        receivers.forEach(sender::to);
    }

    private List<Webhook> receivers() {
        return snapshots.current().document().webhooks();
    }

    private void wake() {
        if (used || !receivers().isEmpty()) {
            used = true;
            feeding.wake();
        }
    }

    private Instant feed() {
        Snapshot snapshot = snapshots.current();
        List<Webhook> receivers = snapshot.document().webhooks();
        Instant now = clock.instant();
        // An event may be of a receiver that this node does not know yet.
        if (snapshot.revision() == 0 || !isCurrent.getAsBoolean()) {
            return now.plus(LeaderLoop.AFTER_FAILURE);
        }
        boolean more =
                !consumers.compare(snapshot.revision(), snapshot.document().consumers());
        Instant next = consumers.announce(snapshot.document().consumers(), now);
        more |= feed.advance(receivers, now);
        queues.keySet().retainAll(receivers.stream().map(Webhook::name).toList());
        receivers.stream()
                .filter(receiver -> receiver.url().isPresent())
                .forEach(receiver ->
                        queues.computeIfAbsent(receiver.name(), this::queue).wake());
        if (cleanedRevision != snapshot.revision()) {
            ReceiverQueue.forgetOthers(log, receivers);
            cleanedRevision = snapshot.revision();
        }
        if (sweptDay != now.getEpochSecond() / DAY_SECONDS) {
            sweptDay = now.getEpochSecond() / DAY_SECONDS;
            log.log().dropExpired(now);
        }
        return more ? now : next;
    }

    private LeaderLoop queue(String name) {
        ReceiverQueue queue = new ReceiverQueue(name, log, sender, clock);
        return new LeaderLoop(
                system,
                clock,
                "webhooks",
                () -> receivers().stream()
                        .filter(receiver ->
                                receiver.name().equals(name) && receiver.url().isPresent())
                        .findFirst()
                        .map(queue::deliver)
                        .orElseGet(() -> {
                            cleanedRevision = 0; // its last batch may have been written back
                            feeding.wake();
                            return Instant.MAX;
                        }));
    }

    public EventReports reports() {
        return new EventControl(log.log(), feed, outbox, this::receivers, clock);
    }
}
