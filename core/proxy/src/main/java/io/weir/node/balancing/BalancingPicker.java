package io.weir.node.balancing;

import io.weir.config.balance.Balancer;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.CoreContext;
import io.weir.node.state.Eligibility;
import io.weir.node.state.EndpointObservations.LoopLoad;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.KeyReader;
import io.weir.node.state.Shares;
import io.weir.node.state.UpstreamAdmission.EndpointSlots;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.value.Cookies;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Picks by session affinity, then by the upstream's balancer. Confined to one event loop; never blocks. */
public final class BalancingPicker implements Balancer.Request {
    // The route is not available here, and hashing by route would send everything to one endpoint anyway.
    private static final byte[] NO_ROUTE = new byte[0];
    /** Of one name. Each may cost a decryption. */
    private static final int MAX_COOKIES = 8;

    private final CookieSigner signer;
    private final String zone;
    private final long seed;
    private final LongSupplier clock;
    private @Nullable BalancerState[] turns = new BalancerState[0];
    private int[] weights = new int[16];
    private EndpointPlan[] endpoints = new EndpointPlan[0];
    private long[] names = new long[0];
    private LoopLoad load = _ -> 0;
    private long key;
    private long random;
    private long now;

    /** This loop's balancing state for one upstream in one revision. */
    private static final class BalancerState {
        final Balance balance;
        final boolean reducesShares;
        final EndpointPlan[] endpoints;
        final long seed;
        final Balancer balancer;
        final long[] names;
        final @Nullable KeyReader key;

        /** A change must not send the next request to the same endpoint each time. So the turns go on, or begin elsewhere. */
        BalancerState(UpstreamPlan upstream, EndpointPlan[] endpoints, long loopSeed, @Nullable BalancerState former) {
            balance = upstream.model().balance();
            reducesShares = upstream.reducesShares();
            this.endpoints = endpoints;
            seed = former == null ? loopSeed : Rendezvous.mix(former.seed + 1);
            balancer = former != null && former.balancesLike(upstream, endpoints)
                    ? former.balancer
                    : balance.balancer(endpoints.length, seed);
            names = new long[endpoints.length];
            for (int i = 0; i < names.length; i++) {
                names[i] = Rendezvous.hash(endpoints[i].id());
            }
            key = upstream.model()
                    .balance()
                    .key()
                    .map(value -> KeyReader.of(value, NO_ROUTE))
                    .orElse(null);
        }

        /** Round robin keeps credit by position, and in the unit of the weights. */
        private boolean balancesLike(UpstreamPlan newer, EndpointPlan[] others) {
            boolean same = others.length == endpoints.length
                    && newer.reducesShares() == reducesShares
                    && newer.model().balance().equals(balance);
            for (int i = 0; same && i < others.length; i++) {
                same = others[i].id().equals(endpoints[i].id()) && others[i].weight() == endpoints[i].weight();
            }
            return same;
        }
    }

    BalancingPicker(CookieSigner signer, String zone, long seed, LongSupplier clock) {
        this.clock = clock;
        this.zone = zone;
        this.signer = signer;
        this.seed = Rendezvous.mix(seed);
    }

    /**
     * The endpoint of the exchange's session while it can be used, else the balancer's choice; null when no endpoint can
     * be used. Calls {@link CoreContext#setSessionCookie} when a cookie session begins or moves.
     *
     * @param excludedMask bit {@code i % 64} is set when endpoint {@code i} failed in this exchange. In an upstream of
     *     more than 64 endpoints each failure excludes all that share its bit
     * @param random uniformly drawn from all ints
     */
    public @Nullable EndpointPlan pick(
            UpstreamPlan upstream, CoreContext exchange, LoopLoad loopLoad, long excludedMask, int random) {
        endpoints = upstream.endpoints();
        load = loopLoad;
        boolean panic = Eligibility.panic(upstream);
        String session = session(upstream, exchange);
        EndpointPlan kept = session == null ? null : Eligibility.ofSession(endpoints, session, excludedMask, panic);
        if (kept != null && (panic || !kept.status().movesSessions())) {
            return kept;
        }
        long sessionId = session != null && upstream.model().sticky().orElse(null) instanceof Sticky.Learned
                ? exchange.sessionId()
                : 0;
        if (sessionId != 0) {
            // Other requests of the session may be leaving its endpoint too, on any node.
            EndpointPlan next = Eligibility.byHash(upstream, sessionId, excludedMask);
            return next == null ? kept : next;
        }
        this.random = Rendezvous.mix(random);
        weigh(upstream, excludedMask, panic);
        BalancerState state = turns(upstream);
        key = key(state, exchange);
        names = state.names;
        int index = state.balancer.pick(weights, endpoints.length, this);
        if (index < 0) {
            return kept;
        }
        EndpointPlan chosen = endpoints[index];
        beginSession(upstream, chosen, exchange);
        return chosen;
    }

    /** The id of the endpoint of the request's session, by cookie or by key. */
    private @Nullable String session(UpstreamPlan upstream, CoreContext exchange) {
        return upstream.model().sticky().orElse(null) instanceof Sticky.Cookie cookie
                ? cookieSession(upstream, cookie, exchange)
                : exchange.stuckTo();
    }

    public boolean hasSessionAt(UpstreamPlan upstream, EndpointPlan endpoint, CoreContext exchange) {
        String session = session(upstream, exchange);
        return session != null && endpoint.isCalled(session);
    }

    /** Whether the request has a session whose endpoint would get its next request. */
    public boolean hasUsableSession(UpstreamPlan upstream, CoreContext exchange) {
        String session = session(upstream, exchange);
        return session != null && Eligibility.keepsSession(upstream, session);
    }

    /** Sets the cookie for this endpoint, if the upstream has session cookies. */
    public void beginSession(UpstreamPlan upstream, EndpointPlan endpoint, CoreContext exchange) {
        if (upstream.model().sticky().orElse(null) instanceof Sticky.Cookie cookie) {
            exchange.setSessionCookie(cookie.header(signer.sign(upstream.name(), endpoint.id()), exchange.isSecure()));
        }
    }

    public boolean hasCookieOf(UpstreamPlan upstream, CoreContext exchange) {
        return upstream.model().sticky().orElse(null) instanceof Sticky.Cookie cookie
                && cookieSession(upstream, cookie, exchange) != null;
    }

    /** The endpoints that may take a waiting request now; only one if a session or a key binds it. */
    public List<EndpointPlan> candidates(
            UpstreamPlan upstream,
            EndpointPlan picked,
            CoreContext exchange,
            LoopLoad loopLoad,
            long excludedMask,
            int random) {
        EndpointPlan[] all = upstream.endpoints();
        boolean panic = Eligibility.panic(upstream);
        String session = session(upstream, exchange);
        EndpointPlan kept = session == null ? null : Eligibility.ofSession(all, session, excludedMask, panic);
        if (kept != null && (panic || !kept.status().movesSessions())) {
            return List.of(kept);
        }
        int[] available = new int[all.length];
        Eligibility.weigh(all, excludedMask, panic, "", available);
        boolean hashes = upstream.model().balance().key().isPresent();
        List<EndpointPlan> found = IntStream.range(0, all.length)
                .filter(i -> available[i] > 0 && (!hashes || all[i].status().equals(picked.status())))
                .mapToObj(i -> all[i])
                .toList();
        return found.isEmpty()
                ? Stream.ofNullable(pick(upstream, exchange, loopLoad, excludedMask, random))
                        .toList()
                : found;
    }

    /**
     * Picks the endpoint of a TCP connection, using only the balancer.
     *
     * @param client its address, 4 or 16 bytes
     */
    public @Nullable EndpointPlan pickFor(
            UpstreamPlan upstream, byte[] client, LoopLoad loopLoad, long excludedMask, int random) {
        endpoints = upstream.endpoints();
        load = loopLoad;
        this.random = Rendezvous.mix(random);
        weigh(upstream, excludedMask, Eligibility.panic(upstream));
        BalancerState state = turns(upstream);
        key = Rendezvous.hash(client, 0, client.length);
        names = state.names;
        int index = state.balancer.pick(weights, endpoints.length, this);
        return index < 0 ? null : endpoints[index];
    }

    private @Nullable String cookieSession(UpstreamPlan upstream, Sticky.Cookie cookie, CoreContext exchange) {
        String value = Cookies.value(exchange.head(), cookie.name());
        if (value == null) {
            return null;
        }
        return Cookies.isRepeated(exchange.head(), cookie.name())
                ? bestSession(upstream, Cookies.values(exchange.head(), cookie.name()))
                : verify(upstream, value);
    }

    /** A new cookie does not replace one with another path or domain, so an outdated one may come first for good. */
    private @Nullable String bestSession(UpstreamPlan upstream, List<String> values) {
        String first = null;
        for (int i = 0; i < Math.min(values.size(), MAX_COOKIES); i++) {
            String session = verify(upstream, values.get(i));
            if (session != null && Eligibility.keepsSession(upstream, session)) {
                return session;
            }
            first = first == null ? session : first;
        }
        return first;
    }

    /** Clients that follow RFC 2965, such as Java's, put the value in quotes if the cookie has {@code Max-Age}. */
    private @Nullable String verify(UpstreamPlan upstream, String value) {
        boolean quoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        return signer.verify(upstream.name(), quoted ? value.substring(1, value.length() - 1) : value);
    }

    private void weigh(UpstreamPlan upstream, long excludedMask, boolean panic) {
        int count = endpoints.length;
        if (weights.length < count) {
            weights = new int[Math.max(count, weights.length * 2)];
        }
        // A key has the same endpoint on all nodes of a region, whatever their zones.
        Eligibility.weigh(
                endpoints, excludedMask, panic, upstream.model().balance().key().isPresent() ? "" : zone, weights);
        EndpointSlots slots = upstream.admission().endpoints();
        if (slots != null
                && upstream.model().sticky().orElse(null) instanceof Sticky.Learned
                && upstream.model().balance().key().isEmpty()) {
            skipFull(slots);
        }
        if (upstream.reducesShares()) {
            now = clock.getAsLong();
            Shares.reduce(upstream.model().balance(), endpoints, weights, Rendezvous.mix(random), now);
        }
    }

    /** A session by key is assigned before its request takes a slot, and cannot change to a free endpoint afterwards. */
    private void skipFull(EndpointSlots slots) {
        int free = 0;
        while (free < endpoints.length && (weights[free] == 0 || slots.isFull(endpoints[free]))) {
            free++;
        }
        if (free == endpoints.length) {
            return;
        }
        // Other loops take slots meanwhile, so the one that was found keeps its weight in any case.
        for (int i = 0; i < endpoints.length; i++) {
            if (i < free || i > free && weights[i] > 0 && slots.isFull(endpoints[i])) {
                weights[i] = 0;
            }
        }
    }

    /** A request without the key, or with an empty one, gets a random endpoint. */
    private long key(BalancerState state, CoreContext exchange) {
        KeyReader reader = state.key;
        if (reader != null) {
            byte[] array = reader.array(exchange);
            long range = reader.range(exchange, array);
            if (range != KeyReader.NONE && KeyReader.start(range) < KeyReader.end(range)) {
                return reader.hash(array, range);
            }
        }
        return random;
    }

    @Override
    public long load(int endpoint) {
        EndpointStatus status = endpoints[endpoint].status();
        return (long) load.inFlight(status) + status.remoteInFlight();
    }

    @Override
    public long latencyNanos(int endpoint) {
        return endpoints[endpoint].status().latency().nanos(now, load(endpoint) > 0);
    }

    @Override
    public long decayedLatencyNanos(int endpoint) {
        return endpoints[endpoint].status().latency().nanos(now, false);
    }

    @Override
    public long rank(int endpoint) {
        return Rendezvous.rank(names[endpoint], key);
    }

    @Override
    public long random() {
        return random;
    }

    @SuppressWarnings("ReferenceEquality")
    private BalancerState turns(UpstreamPlan upstream) {
        if (turns.length <= upstream.id()) {
            turns = Arrays.copyOf(turns, upstream.id() + 8);
        }
        BalancerState state = turns[upstream.id()];
        if (state == null || state.endpoints != endpoints) {
            state = new BalancerState(upstream, endpoints, seed, state);
            turns[upstream.id()] = state;
        }
        return state;
    }

    /** False if the request has a session cookie for another endpoint. */
    public boolean keepsSession(UpstreamPlan upstream, EndpointPlan endpoint, CoreContext exchange) {
        String session = upstream.model().sticky().orElse(null) instanceof Sticky.Cookie cookie
                ? cookieSession(upstream, cookie, exchange)
                : null;
        return session == null || endpoint.isCalled(session);
    }
}
