package io.weir.node.certificates;

import io.weir.node.certificates.decide.TicketRing;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.TicketKeys;
import io.weir.node.support.OnDemandTask;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's TLS ticket keys, held only in memory so that a retired key cannot decrypt recorded traffic. The leader
 * generates them. If there are briefly two leaders, one key wins and the other's tickets cost a full handshake.
 * Encrypted in transit if there is a cluster secret.
 */
public final class ClusterTicketKeys implements TicketKeys {
    private static final String PURPOSE = "ticket-keys";
    private static final String SEALED = "sealed:";
    private static final String PLAIN = "plain:";
    private static final Duration TICK = Duration.ofMillis(250);

    /** Ticks that a node without keys waits to receive them, since its replicator has no peers at first. */
    private static final int STARTUP_WAIT_TICKS = 12;

    /** Keys age by the wall clock, which may be set. */
    private static final Duration CHECK_AGE = Duration.ofMinutes(1);

    private static final int PART = 16;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTicketKeys.class);

    private final ActorSystem<?> system;
    private final Sealer sealing;
    private final InstantSource clock;

    private final ReplicatedValue<LWWRegister<String>> value;
    final OnDemandTask timer;
    private final SecureRandom random = new SecureRandom();

    private final AtomicBoolean underWay = new AtomicBoolean();

    private final List<Consumer<List<TicketKey>>> listeners = new ArrayList<>();
    private TicketRing ring = TicketRing.EMPTY;
    private String text = "";
    private boolean unreadable;
    private int ticks;
    private List<TicketKey> shown = List.of();
    private String shownAs = "";

    private ClusterTicketKeys(ActorSystem<?> system, Sealer sealing, InstantSource clock) {
        this.system = system;
        this.sealing = sealing;
        this.clock = clock;
        this.timer = Periodic.onDemand(system, "ticket-keys", TICK, this::tick);

        this.value = new ReplicatedValue<>(
                system,
                LWWRegisterKey.create("weir-ticket-keys"),
                LWWRegister.create(ReplicatedValue.self(system), "", (_, _) -> 0L));
    }

    /** Subscribes to the cluster's keys, and generates them while this node is the leader. */
    public static ClusterTicketKeys start(ActorSystem<?> system, Sealer sealing, InstantSource clock) {
        ClusterTicketKeys keys = new ClusterTicketKeys(system, sealing, clock);
        keys.value.subscribe(register -> keys.onUpdate(register.getValue()));
        Members.onChange(system, keys.timer::wake);
        Members.onNewSelf(system, keys::readAgain);
        return keys;
    }

    /** The cluster that this node has joined again may have no keys. The former ones stay in use until it has. */
    private void readAgain() {
        value.local().thenAccept(register -> {
            synchronized (this) {
                ticks = 0;
                onUpdate(register.map(LWWRegister::getValue).orElse(""));
            }
        });
    }

    @Override
    public synchronized void onKeys(Consumer<List<TicketKey>> listener) {
        listeners.add(listener);
        if (!shown.isEmpty()) {
            listener.accept(shown);
        }
    }

    private synchronized void onUpdate(String now) {
        if (!now.equals(text)) {
            text = now;
            TicketRing read = read(now);
            unreadable = read == null;
            ring = read == null ? TicketRing.EMPTY : read;
            publish();
            timer.wake();
        }
    }

    private @Nullable TicketRing read(String now) {
        try {
            if (now.startsWith(SEALED)) {
                byte[] content = sealing.open(PURPOSE, "", Base64.getDecoder().decode(now.substring(SEALED.length())));
                if (content == null) {
                    LOG.error("The ticket keys of the other nodes cannot be decrypted; this node has its own. Is "
                            + "weir.cluster.secret-file the same on all nodes?");
                }
                return content == null ? null : TicketRing.parse(new String(content, StandardCharsets.US_ASCII));
            }
            return now.startsWith(PLAIN) ? TicketRing.parse(now.substring(PLAIN.length())) : TicketRing.EMPTY;
        } catch (IllegalArgumentException _) {
            LOG.error("The ticket keys of the other nodes have a format that this version does not support");
            return null;
        }
    }

    private boolean tick() {
        timer.wakeAfter(CHECK_AGE);
        boolean due;
        boolean waits;
        synchronized (this) {
            publish();
            ticks++;
            waits = ring.keys().isEmpty() && ticks <= STARTUP_WAIT_TICKS;
            due = !unreadable
                    && !waits
                    && ring.isDue(clock.millis())
                    && Members.of(system).leads();
        }
        if (due && underWay.compareAndSet(false, true)) {
            rotate().whenComplete((_, failure) -> {
                underWay.set(false);
                if (failure != null) {
                    LOG.debug("Ticket keys wait for a majority: {}", String.valueOf(failure.getMessage()));
                }
            });
        }
        return waits || due;
    }

    /** Reads from a majority first, because a new node may become leader before it has received the keys. */
    private CompletionStage<WriteQuorum> rotate() {
        return value.readMajority().thenCompose(_ -> value.update(this::rotated));
    }

    /** Works on the register's current value, which may be newer than the last notification. */
    private LWWRegister<String> rotated(LWWRegister<String> register) {
        long now = clock.millis();
        TicketRing before = read(register.getValue());
        if (before == null || !before.isDue(now)) {
            return register;
        }
        byte[] secret = new byte[3 * PART];
        random.nextBytes(secret);
        return register.withValue(value.self(), sealed(before.with(secret, now).text()));
    }

    private String sealed(String plain) {
        return sealing.isAvailable()
                ? SEALED
                        + Base64.getEncoder()
                                .encodeToString(sealing.seal(PURPOSE, "", plain.getBytes(StandardCharsets.US_ASCII)))
                : PLAIN + plain;
    }

    /** Notifies listeners if the keys have changed through time or a remote update. */
    private synchronized void publish() {
        long now = clock.millis();
        byte[] issuing = ring.issuing(now).map(TicketRing.Key::secret).orElse(new byte[0]);
        List<TicketKey> keys = new ArrayList<>();
        StringBuilder as = new StringBuilder();
        for (TicketRing.Key key : ring.decrypting(now)) {
            boolean issues = Arrays.equals(key.secret(), issuing);
            keys.add(ticketKey(key.secret(), issues));
            as.append(key.madeMillis()).append(issues ? "! " : " ");
        }
        if (!keys.isEmpty() && !as.toString().equals(shownAs)) {
            shown = List.copyOf(keys);
            shownAs = as.toString();
            listeners.forEach(listener -> listener.accept(shown));
        }
    }

    private static TicketKey ticketKey(byte[] secret, boolean issuing) {
        return new TicketKey(
                Arrays.copyOf(secret, PART),
                Arrays.copyOfRange(secret, PART, 2 * PART),
                Arrays.copyOfRange(secret, 2 * PART, 3 * PART),
                issuing);
    }

    @Override
    public String toString() {
        return "the cluster's ticket keys";
    }
}
