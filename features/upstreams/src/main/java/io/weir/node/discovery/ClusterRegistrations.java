package io.weir.node.discovery;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ExpiredEntries;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Snapshots;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.ReplicationResult;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shares registrations between nodes. Each node lets them expire by its own clock. */
public final class ClusterRegistrations implements RegistrationService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRegistrations.class);
    private static final Duration TICK = Duration.ofMillis(250);

    /** Expired entries are deleted late, so that a wrong clock affects only its own node. */
    private static final Duration KEPT = Duration.ofHours(1);

    /** Bounds the effect of a clock that is set. */
    private static final Duration MAX_SLEEP = Duration.ofMinutes(1);

    /** The endpoints of one upstream are assumed to renew within this time of each other. */
    private static final Duration RENEWAL_SPREAD = Duration.ofMinutes(1);

    private final ActorSystem<?> system;
    private final Map<String, Registration> known = new ConcurrentSkipListMap<>();
    private final Snapshots snapshots;
    private final InstantSource clock;
    private final Instant started;

    private final SharedEntries entries;
    private final OnDemandTask timer;
    private volatile Map<String, List<Endpoint>> live = Map.of();
    private volatile boolean hasCaughtUp;

    /** Call before the node joins. */
    public ClusterRegistrations(ActorSystem<?> system, Snapshots snapshots, InstantSource clock) {
        this.snapshots = snapshots;
        this.clock = clock;
        this.system = system;
        started = clock.instant();
        timer = Periodic.onDemand(system, "registrations", TICK, this::tick);

        synchronized (this) { // the listener must not run before the field is set
            entries = SharedEntries.start(system, "registrations", this::changed);
        }
        ExpiredEntries.of(system).watch(entries, this::old);
    }

    private void changed(Map<String, String> texts) {
        texts.forEach((id, text) -> known.compute(id, (_, _) -> text.isEmpty() ? null : decode(id, text)));
        apply();
        timer.wake();
    }

    private static Registration decode(String id, String text) {
        String[] place = id.split(" ", 3);
        String[] terms = text.split(" ", 4);
        return new Registration(
                place[0],
                new Endpoint(
                                Endpoint.Kind.HOST,
                                new HostPort(place[1], Integer.parseInt(place[2])),
                                Integer.parseInt(terms[1]),
                                0,
                                terms[2])
                        .inRegion(terms.length > 3 ? terms[3] : ""),
                Instant.parse(terms[0]));
    }

    private static String id(Registration registration) {
        HostPort address = registration.endpoint().address();
        return registration.upstream() + " " + address.host() + " " + address.port();
    }

    /** Keeps running while this node may have missed renewals, and otherwise sleeps until the next expiry. */
    private boolean tick() {
        if (known.isEmpty()) {
            return false;
        }
        Instant now = clock.instant();
        boolean alone = !caughtUp();
        if (!alone) {
            hasCaughtUp = true;
        }
        apply();
        Instant next = known.values().stream()
                .map(Registration::expires)
                .filter(now::isBefore)
                .reduce(now.plus(MAX_SLEEP), BinaryOperator.minBy(Comparator.naturalOrder()));
        timer.wakeAfter(Duration.between(now, next));
        return alone || !caughtUp();
    }

    private List<String> old(Instant now) {
        return known.values().stream()
                .filter(one -> one.expires().isBefore(now.minus(KEPT)))
                .map(ClusterRegistrations::id)
                .toList();
    }

    private synchronized void apply() {
        Map<String, List<Endpoint>> before = live;
        live = all().stream()
                .collect(Collectors.groupingBy(
                        Registration::upstream, Collectors.mapping(Registration::endpoint, Collectors.toList())));
        if (!live.equals(before)) {
            for (Registration one : known.values()) {
                if (before.getOrDefault(one.upstream(), List.of()).contains(one.endpoint())
                        && !of(one.upstream()).contains(one.endpoint())) {
                    LOG.info(
                            "upstream {}: the registration of {} has expired",
                            one.upstream(),
                            one.endpoint().id());
                }
            }
            snapshots.refreshEndpoints();
        }
    }

    public boolean caughtUp() {
        return entries.caughtUp();
    }

    public CompletionStage<Void> whenCaughtUp() {
        return entries.whenCaughtUp().thenRun(this::apply);
    }

    public List<Endpoint> of(String upstream) {
        return live.getOrDefault(upstream, List.of());
    }

    @Override
    public List<Registration> all() {
        Instant now = clock.instant();
        if (!hasCaughtUp && Members.of(system).isCutOffRegion()) {
            return lastRenewed(known.values(), started);
        }
        // Nothing expires on a node that may have missed renewals.
        boolean alone = !live.isEmpty() && !caughtUp();
        return known.values().stream()
                .filter(one -> one.expires().isAfter(now)
                        || alone && of(one.upstream()).contains(one.endpoint()))
                .toList();
    }

    /** For a node that starts while its region is cut off. No renewal could be stored since the cut, whose time is not known. */
    static List<Registration> lastRenewed(Collection<Registration> stored, Instant now) {
        Map<String, Instant> lastExpiry = stored.stream()
                .collect(Collectors.toMap(
                        Registration::upstream,
                        Registration::expires,
                        BinaryOperator.maxBy(Comparator.<Instant>naturalOrder())));
        return stored.stream()
                .filter(one -> one.expires().isAfter(now)
                        || one.expires().plus(RENEWAL_SPREAD).isAfter(lastExpiry.getOrDefault(one.upstream(), now)))
                .toList();
    }

    @Override
    public CompletionStage<ReplicationResult> put(Registration registration) {
        String region = registration.endpoint().region();
        return entries.put(
                id(registration),
                registration.expires() + " " + registration.endpoint().weight() + " "
                        + registration.endpoint().zone() + (region.isEmpty() ? "" : " " + region));
    }

    @Override
    public CompletionStage<ReplicationResult> remove(Registration registration) {
        return entries.remove(id(registration));
    }

    /** The resolver with these registrations and the pods of Services as further sources of endpoints. */
    public HostResolver beside(HostResolver names, Function<String, List<Endpoint>> pods) {
        return new HostResolver() {
            @Override
            public List<Address> addresses(String name) {
                return names.addresses(name);
            }

            @Override
            public String region() {
                return names.region();
            }

            @Override
            public void prefetch(Collection<String> wanted) {
                names.prefetch(wanted);
            }

            @Override
            public List<Endpoint> registered(String upstream) {
                return of(upstream);
            }

            @Override
            public List<Endpoint> pods(String service) {
                return pods.apply(service);
            }
        };
    }
}
