package io.weir.node.dataplane.exchange;

import io.weir.config.model.Route.Action.Hedge;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.node.dataplane.decide.BusyRejections;
import io.weir.node.dataplane.decide.HedgeRules;
import io.weir.node.dataplane.decide.RetryBudget;
import io.weir.node.dataplane.decide.RetryRules;
import io.weir.node.dataplane.fields.HeaderListReader;
import io.weir.node.dataplane.fields.HeaderListWriter;
import io.weir.node.dataplane.fields.QpackWriter;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.upstream.UpstreamPools;
import io.weir.node.state.Certificates;
import io.weir.node.state.InUse;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.UnreadableTableException;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The exchanges of one event loop and their shared resources. Confined to that loop. */
public final class LoopExchanges {
    private static final Logger LOG = LoggerFactory.getLogger(LoopExchanges.class);
    private static final int MAX_SPARE = 1024;

    private final LoopContext loop;
    private final UpstreamPools pools;
    private final AcmeChallengeResponder challenges;
    private final OpenConnections connections;

    /** Of the exchanges that go on although their client has left. */
    final Set<ClientStream> abandoned = new HashSet<>();

    final BusyRejections busyRejections = new BusyRejections();

    private final ArrayDeque<Exchange> spare = new ArrayDeque<>();
    private final Map<String, UpstreamState> upstreamStatesByName = new HashMap<>();
    private @Nullable UpstreamState[] upstreamStates = new UpstreamState[0];
    final PreparedRoutes preparedRoutes = new PreparedRoutes();

    private final HeaderListReader fieldsReader = new HeaderListReader();
    private final HeaderListWriter fieldsWriter = new HeaderListWriter();
    private @Nullable QpackWriter qpackWriter;
    private final IdentifiedExchanges identified = new IdentifiedExchanges(this);
    private final int maxRequests;
    /** Read by other threads, for metrics. */
    private final AtomicInteger requests = new AtomicInteger();

    private final AtomicInteger activity = new AtomicInteger();
    private final AtomicLong sentParts = new AtomicLong();

    private boolean aborted;
    private final LogThrottle warnings = new LogThrottle();

    /**
     * @param certificates supplies pending ACME challenges
     * @param maxRequests how many requests in progress the heap can hold for this loop
     * @param grace how long the connections of a removed listener may stay
     */
    public LoopExchanges(
            LoopContext loop,
            UpstreamPools.ConnectionLimits gates,
            Certificates certificates,
            int maxRequests,
            Duration grace) {
        this.loop = loop;
        this.connections = new OpenConnections(loop, grace, this::countActivity);
        this.maxRequests = maxRequests;
        this.challenges = new AcmeChallengeResponder(certificates);
        this.pools = new UpstreamPools(loop, gates);
    }

    public LoopContext loop() {
        return loop;
    }

    /** Filled by HPACK decoders; must be consumed before the next header list is read. */
    public HeaderListReader fieldsReader() {
        return fieldsReader;
    }

    /** Converts heads to HTTP/2 headers. */
    public HeaderListWriter fieldsWriter() {
        return fieldsWriter;
    }

    public QpackWriter qpackWriter() {
        if (qpackWriter == null) {
            qpackWriter = new QpackWriter();
        }
        return qpackWriter;
    }

    AcmeChallengeResponder challenges() {
        return challenges;
    }

    /**
     * A credential whose consumer cannot be read counts as revoked, unless the node is catching up. Its version rises after that, so it is
     * checked again.
     */
    boolean isRevoked(CredentialLifetime credential) {
        Snapshots snapshots = loop.snapshots();
        try {
            return snapshots.isolation().isEnforced()
                    || snapshots.current().routing().isRevoked(credential);
        } catch (UnreadableTableException _) {
            return !snapshots.freshness().isStale(System.nanoTime());
        }
    }

    IdentifiedExchanges identified() {
        return identified;
    }

    /** The connections to endpoints. */
    public UpstreamPools pools() {
        return pools;
    }

    /** Call after a revision change, so that the old one does not stay in memory. */
    public void releaseOldRevisions() {
        preparedRoutes.clear();
        upstreamStates = new UpstreamState[0];
        spare.clear(); // each refers to the revision of its last request
    }

    /** See {@link Snapshots#onRemoval}. */
    public void retain(InUse inUse) {
        upstreamStatesByName.keySet().removeIf(name -> !inUse.hasUpstream(name));
        upstreamStatesByName.values().forEach(state -> state.hedges.keySet().removeIf(route -> !inUse.hasRoute(route)));
        pools.retain(inUse);
        loop.counters().retain(inUse);
    }

    /** The upstream's retry policy. */
    public RetryRules retries(UpstreamPlan plan) {
        return upstreamState(plan).rules.retries;
    }

    @SuppressWarnings("ReferenceEquality") // one object for each upstream of a revision
    UpstreamState upstreamState(UpstreamPlan plan) {
        int id = plan.id();
        if (id >= upstreamStates.length) {
            upstreamStates = Arrays.copyOf(upstreamStates, Math.max(16, id * 2));
        }
        UpstreamState lane = upstreamStates[id];
        if (lane == null || lane.plan != plan) {
            lane = upstreamStatesByName.computeIfAbsent(plan.name(), _ -> new UpstreamState(plan));
            lane.update(plan);
            upstreamStates[id] = lane;
        }
        return lane;
    }

    /** A new exchange that waits for the head of a request. */
    public Exchange begin(ClientStream client) {
        Exchange exchange = spare.pollLast();
        if (exchange == null) {
            exchange = new Exchange(this);
        }
        exchange.begin(client);
        return exchange;
    }

    /** Counts requests in progress. One with a large head counts as several. */
    void countRequests(int change) {
        requests.setOpaque(requests.getPlain() + change);
        countActivity();
    }

    private void countActivity() {
        activity.setOpaque(activity.getPlain() + 1);
    }

    /** Changes with each new connection, and when a request begins or ends. Any thread. */
    public int activity() {
        return activity.getOpaque();
    }

    public int requests() {
        return requests.getOpaque();
    }

    /** Whether the node has the memory for the newest request or TCP connection. */
    public boolean hasMemory() {
        if (requests.getPlain() <= maxRequests) {
            return loop.memory().level() != NetworkMemory.Level.EXHAUSTED;
        }
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "the node is low on memory: its heap holds {} requests in progress for each event loop. New requests get 503 until others end; raise -Xmx or add nodes",
                    maxRequests);
        }
        return false;
    }

    /** Returns an unreferenced exchange to the pool. */
    void recycle(Exchange exchange) {
        if (spare.size() < MAX_SPARE) {
            spare.addLast(exchange);
        }
    }

    boolean isAborted() {
        return aborted;
    }

    void countSentPart() {
        sentParts.setOpaque(sentParts.getPlain() + 1);
    }

    /** Changes whenever the body of a response moves on. Any thread. */
    public long sentParts() {
        return sentParts.getOpaque();
    }

    /** What a drain waits for. */
    public int unfinished() {
        return connections.size() + abandoned.size();
    }

    /** Closes all connections now. */
    public void abort() {
        aborted = true;
        List.copyOf(abandoned).forEach(ClientStream::abort);
        connections.abort();
        pools.closeIdle();
    }

    /** Open connections, to clients and to endpoints. */
    public int allConnections() {
        return connections.size() + pools.open();
    }

    public OpenConnections connections() {
        return connections;
    }

    /**
     * The authenticated exchanges in progress on one loop. Long-lived ones (WebSockets, event streams) are ended when
     * their credential becomes invalid. Requests only join and leave a list, which is scanned after a revocation or
     * expiry. Confined to its loop.
     */
    static final class IdentifiedExchanges {
        private static final long LOOK_EVERY_MILLIS = 500;
        /** An unconditional scan catches revocations that raced with authentication. */
        private static final long LOOK_ANYWAY_MILLIS = 30_000;

        private final LoopExchanges traffic;
        private @Nullable Exchange first;
        private boolean looks;
        private long version;
        private long revision;
        private long nextMillis = Long.MAX_VALUE;

        IdentifiedExchanges(LoopExchanges traffic) {
            this.traffic = traffic;
        }

        /** @param outdated whether something has changed while the credential was checked */
        void enter(Exchange exchange, CredentialLifetime credentialLifetime, boolean outdated) {
            exchange.credentialLifetime = credentialLifetime;
            exchange.nextIdentified = first;
            if (first != null) {
                first.previousIdentified = exchange;
            }
            first = exchange;
            nextMillis = outdated ? 0 : Math.min(nextMillis, credentialLifetime.endMillis());
            if (!looks) {
                looks = true;
                nextMillis = Math.min(nextMillis, traffic.loop().clock().millis() + LOOK_ANYWAY_MILLIS);
                lookLater();
            }
        }

        @SuppressWarnings("ReferenceEquality") // exchanges are pooled and compared by identity
        void leave(Exchange exchange) {
            if (exchange.credentialLifetime == null) {
                return;
            }
            Exchange before = exchange.previousIdentified;
            Exchange after = exchange.nextIdentified;
            if (before == null) {
                first = after;
            } else {
                before.nextIdentified = after;
            }
            if (after != null) {
                after.previousIdentified = before;
            }
            exchange.credentialLifetime = null;
            exchange.previousIdentified = null;
            exchange.nextIdentified = null;
        }

        private void lookLater() {
            traffic.loop().events().schedule(this::look, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void look() {
            Exchange some = first;
            if (some == null) {
                looks = false;
                nextMillis = Long.MAX_VALUE;
                return;
            }
            long now = traffic.loop().clock().millis();
            CredentialLifetime credentialLifetime = some.credentialLifetime;
            long known = credentialLifetime == null ? version : credentialLifetime.version();
            long live = traffic.loop().snapshots().current().revision();
            lookLater();
            if (known != version
                    || live != revision
                    || now >= nextMillis
                    || traffic.loop().snapshots().isolation().isEnforced()) {
                version = known;
                revision = live;
                nextMillis = now + LOOK_ANYWAY_MILLIS;
                lookAtAll(now);
            }
        }

        private void lookAtAll(long now) {
            List<Exchange> over = new ArrayList<>();
            for (Exchange exchange = first; exchange != null; exchange = exchange.nextIdentified) {
                CredentialLifetime credentialLifetime = exchange.credentialLifetime;
                long end = credentialLifetime == null
                        ? Long.MAX_VALUE
                        : exchange.credential.deadline(credentialLifetime.endMillis(), now);
                if (credentialLifetime != null && traffic.isRevoked(credentialLifetime) || now >= end) {
                    over.add(exchange);
                } else {
                    nextMillis = Math.min(nextMillis, end);
                }
            }
            for (Exchange exchange : over) {
                if (exchange.credentialLifetime != null) { // otherwise it ended along with another exchange
                    exchange.credential.onLost();
                }
            }
        }
    }

    /**
     * Serves pending ACME HTTP-01 challenges (RFC 8555 §8.3). Runs before routing on every listener, since the CA follows
     * redirects. Usually inspects only one byte of the path.
     */
    static final class AcmeChallengeResponder {
        static final String CONTENT_TYPE = "application/octet-stream";
        private static final byte[] FOLDER = Octets.ascii("/.well-known/acme-challenge/");

        private final Certificates certificates;

        AcmeChallengeResponder(Certificates certificates) {
            this.certificates = certificates;
        }

        /** The response body, or null if the request is not for a pending challenge. */
        byte @Nullable [] responseTo(ParsedRequest request) {
            int start = request.pathStart();
            int token = start + FOLDER.length;
            byte[] buffer = request.buffer();
            if (request.pathEnd() <= token || buffer[start + 1] != '.') {
                return null;
            }
            boolean asks = request.method() == Method.GET || request.method() == Method.HEAD;
            if (!asks || !Arrays.equals(buffer, start, token, FOLDER, 0, FOLDER.length)) {
                return null;
            }
            String response = certificates.httpChallenge(request.text(token, request.pathEnd()));
            return response == null ? null : response.getBytes(StandardCharsets.US_ASCII);
        }
    }

    /** One loop's retry budget and active requests for an upstream. Outlives revisions. */
    static final class UpstreamState {
        final RetryBudget budget = new RetryBudget();
        /** By the name of the route. */
        private final Map<String, HedgeRules> hedges = new HashMap<>(0);

        int active;
        UpstreamPlan plan;
        private ForwardingRules rules;
        /** By identity: hashing the values would cost each request. Equal overrides are one object already. */
        private final IdentityHashMap<Upstream.Overrides, ForwardingRules> overridden = new IdentityHashMap<>(2);

        UpstreamState(UpstreamPlan plan) {
            this.plan = plan;
            this.rules = new ForwardingRules(plan, Upstream.Overrides.NONE);
        }

        HedgeRules hedgeRules(String route, Hedge hedge) {
            HedgeRules known = hedges.get(route);
            if (known == null || !known.settings().equals(hedge)) {
                known = new HedgeRules(hedge);
                hedges.put(route, known);
            }
            return known;
        }

        void update(UpstreamPlan newPlan) {
            plan = newPlan;
            rules = new ForwardingRules(newPlan, Upstream.Overrides.NONE);
            overridden.clear();
        }

        @SuppressWarnings("ReferenceEquality") // the reader returns the constant
        ForwardingRules rules(Upstream.Overrides overrides) {
            ForwardingRules known = overrides == Upstream.Overrides.NONE ? rules : overridden.get(overrides);
            if (known == null) {
                known = new ForwardingRules(plan, overrides);
                overridden.put(overrides, known);
            }
            return known;
        }
    }

    /** The timeouts and retry rules of a route at one upstream. Immutable. */
    static final class ForwardingRules {
        final UpstreamPlan plan;
        final RetryRules retries;
        final long connectNanos;
        final long failoverNanos;
        final long responseNanos;
        final long idleNanos;
        /** 0 means none, as for {@link #perTryNanos}. */
        final long totalNanos;

        final long perTryNanos;

        ForwardingRules(UpstreamPlan plan, Upstream.Overrides overrides) {
            this.plan = plan;
            Upstream.Retry retry = overrides.retry().orElse(plan.model().retry());
            UpstreamTimeouts timeouts = overrides.timeouts(plan.model());
            retries = new RetryRules(retry);
            connectNanos = timeouts.connect().toNanos();
            failoverNanos = timeouts.failover().toNanos();
            responseNanos = timeouts.responseLimit().toNanos();
            idleNanos = timeouts.idle().toNanos();
            totalNanos = timeouts.total().toNanos();
            perTryNanos = retry.perTry().toNanos();
        }
    }
}
