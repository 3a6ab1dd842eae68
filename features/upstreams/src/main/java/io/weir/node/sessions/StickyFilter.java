package io.weir.node.sessions;

import io.weir.config.model.Upstream.Sticky;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.Eligibility;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.KeyReader;
import io.weir.node.state.RoutePlan.WeightedTargets;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.Cookies;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Key-based session affinity: selects the upstream, then the endpoint assigned by the session's owner node. Only a
 * session's first request, or the first after losing its endpoint, waits for the owner. Requests without the key are
 * balanced normally. {@link SessionWatch} follows what then becomes of the session.
 */
public final class StickyFilter implements Filter {
    /** The sessions end each wait with a guess, but later on slow nodes, and on one that changes its member. */
    static final long EXTRA_WAIT_NANOS = 10_000_000_000L;

    private final SessionService sessionService;
    private final Map<Sticky.Learned, KeyReader> readers = new HashMap<>();
    private final Map<Sticky.Learned, IssuedKey> issuedKeys = new HashMap<>();

    public StickyFilter(SessionService sessionService, UpstreamPlan[] targets, byte[] routeKey) {
        this.sessionService = sessionService;
        for (UpstreamPlan target : targets) {
            Sticky.Learned learned = learned(target);
            if (learned != null) {
                readers.put(learned, KeyReader.of(learned.key(), routeKey));
                issuedKeys.computeIfAbsent(learned, _ -> IssuedKey.of(learned.key()));
            }
        }
    }

    public static boolean serves(UpstreamPlan upstream) {
        return learned(upstream) != null;
    }

    static Sticky.@Nullable Learned learned(UpstreamPlan upstream) {
        return upstream.model().sticky().orElse(null) instanceof Sticky.Learned learned ? learned : null;
    }

    private static boolean isRegional(UpstreamPlan upstream) {
        Sticky.Learned learned = learned(upstream);
        return learned != null && learned.scope().isRegional();
    }

    private SessionService sessionsOf(UpstreamPlan upstream) {
        return isRegional(upstream) ? sessionService.ofRegion().orElse(sessionService) : sessionService;
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        return exchange.targets().upstreams().length > 1 && !hasCachedSession(exchange)
                ? findUpstream(exchange, 0)
                : findEndpoint(exchange);
    }

    /** Chooses the upstream of a split at which this node knows the session. */
    private boolean hasCachedSession(CoreContext exchange) {
        WeightedTargets split = exchange.targets();
        for (int i = 0; i < split.upstreams().length; i++) {
            UpstreamPlan upstream = split.upstreams()[i];
            String key = split.hasWeight(i) ? sessionKey(exchange, upstream) : null;
            String cached = key == null ? null : sessionsOf(upstream).cached(upstream.name(), key);
            if (cached != null && !cached.equals(Assignment.NOWHERE)) {
                exchange.sendTo(upstream);
                return true;
            }
        }
        return false;
    }

    /** Asks the owners, from this upstream of a split on, which one has the session. */
    private Outcome findUpstream(CoreContext exchange, int from) {
        WeightedTargets split = exchange.targets();
        for (int i = from; i < split.upstreams().length; i++) {
            UpstreamPlan upstream = split.upstreams()[i];
            String key = sessionKey(exchange, upstream);
            String cached = key == null ? null : sessionsOf(upstream).cached(upstream.name(), key);
            if (key != null && !Assignment.NOWHERE.equals(cached)) {
                boolean hasWeight = split.hasWeight(i);
                int index = i;
                exchange.extendWait(EXTRA_WAIT_NANOS);
                // A session at an upstream without weight ends, or the client would go back when the weight returns.
                sessionsOf(upstream).assign(upstream.name(), key, Assignment.NOWHERE, null, exchange.loop(), found -> {
                    boolean isHere = !found.equals(Assignment.NOWHERE);
                    if (isHere && hasWeight) {
                        exchange.sendTo(upstream);
                    }
                    if (isHere && !hasWeight) {
                        sessionsOf(upstream)
                                .assign(
                                        upstream.name(),
                                        key,
                                        Assignment.NOWHERE,
                                        found,
                                        exchange.loop(),
                                        _ -> exchange.resume(findUpstream(exchange, index + 1)));
                    } else {
                        exchange.resume(isHere ? findEndpoint(exchange) : findUpstream(exchange, index + 1));
                    }
                });
                return Outcome.WAIT;
            }
        }
        // By the key, so that first requests on several nodes at once agree.
        for (int i = 0; split.key() == null && i < split.upstreams().length; i++) {
            String key = sessionKey(exchange, split.upstreams()[i]);
            if (key != null) {
                exchange.sendTo(split.pickByKey(Rendezvous.hash(key)));
                break;
            }
        }
        return findEndpoint(exchange);
    }

    private Outcome findEndpoint(CoreContext exchange) {
        UpstreamPlan upstream = exchange.upstream();
        String key = sessionKey(exchange, exchange.upstream());
        Sticky.Learned learned = learned(upstream);
        IssuedKey issued = issuedKeys.get(learned);
        SessionService near = sessionService.ofRegion().orElse(null);
        boolean spansRegions = near != null && !isRegional(upstream);
        if (learned != null && (issued != null || key != null)) {
            new SessionWatch(sessionsOf(upstream), exchange, upstream, issued, key, !spansRegions).begin();
        }
        if (key == null) {
            return Outcome.CONTINUE;
        }
        String cached = sessionsOf(upstream).cached(upstream.name(), key);
        if (near != null && spansRegions) {
            return new SessionAcrossRegions(sessionService, near, exchange, key).find(cached);
        }
        if (cached != null && Eligibility.keepsSession(upstream, cached)) {
            exchange.stickTo(cached);
            return Outcome.CONTINUE;
        }
        EndpointPlan proposed = propose(sessionsOf(upstream), exchange, key, cached);
        if (proposed == null) {
            if (cached != null) {
                exchange.stickTo(cached); // it may be draining with no other endpoint available
            }
            return Outcome.CONTINUE; // otherwise the balancer reports that there is no endpoint
        }
        exchange.extendWait(EXTRA_WAIT_NANOS);
        assign(exchange, upstream, key, proposed.id(), cached, true);
        return Outcome.WAIT;
    }

    /**
     * A move follows the hash, as the retries of requests that are still on their way to the lost endpoint do. Null if no endpoint is
     * available.
     */
    static @Nullable EndpointPlan propose(
            SessionService sessions, CoreContext exchange, String key, @Nullable String lost) {
        UpstreamPlan upstream = exchange.upstream();
        boolean moves = lost != null && !lost.equals(Assignment.NOWHERE);
        return moves || sessions.followsHash(upstream.name()) ? byHash(upstream, key) : exchange.propose(upstream);
    }

    static String byHashOr(UpstreamPlan upstream, String key, String other) {
        EndpointPlan hashed = byHash(upstream, key);
        return hashed == null ? other : hashed.id();
    }

    private static @Nullable EndpointPlan byHash(UpstreamPlan upstream, String key) {
        return Eligibility.byHash(upstream, SessionTerms.id(learned(upstream), key), 0);
    }

    private @Nullable String sessionKey(CoreContext exchange, UpstreamPlan upstream) {
        Sticky.Learned learned = learned(upstream);
        KeyReader reader = learned == null ? null : readers.get(learned);
        String key = reader == null ? null : text(reader, exchange);
        return key != null && key.startsWith("\"") && quotesCookies(exchange) ? unquoted(key) : key;
    }

    /** Clients that follow RFC 2965, such as Java's, add quotes to a cookie that has {@code Max-Age}. */
    private static boolean quotesCookies(CoreContext exchange) {
        return Cookies.value(exchange.head(), "$Version") != null;
    }

    static String unquoted(String key) {
        return key.length() > 2 && key.startsWith("\"") && key.endsWith("\"")
                ? key.substring(1, key.length() - 1)
                : key;
    }

    @Override
    public Outcome explain(FilterContext context, Consumer<String> note) {
        if (DryRun.isReplay(context)) {
            return Outcome.CONTINUE;
        }
        CoreContext exchange = CoreContext.of(context);
        hasCachedSession(exchange);
        String key = sessionKey(exchange, exchange.upstream());
        String cached = key == null
                ? null
                : sessionsOf(exchange.upstream()).cached(exchange.upstream().name(), key);
        if (cached != null && !cached.equals(Assignment.NOWHERE)) {
            exchange.stickTo(cached);
            note.accept("the sticky session is at " + cached);
        } else if (key != null) {
            note.accept("this node does not know the sticky session: its owner would decide the endpoint");
        }
        return Outcome.CONTINUE;
    }

    /** If the owner returns an endpoint that is unusable here, reports that to it once. */
    private void assign(
            CoreContext exchange,
            UpstreamPlan upstream,
            String key,
            String proposed,
            @Nullable String lost,
            boolean again) {
        sessionsOf(upstream).assign(upstream.name(), key, proposed, lost, exchange.loop(), assigned -> {
            if (assigned.equals(SessionService.BY_HASH)) {
                exchange.stickTo(byHashOr(upstream, key, proposed));
                exchange.resume(Outcome.CONTINUE);
                return;
            }
            boolean kept = assigned.equals(proposed) || Eligibility.keepsSession(upstream, assigned);
            if (!kept && again) {
                String next = assigned.equals(Assignment.NOWHERE) ? proposed : byHashOr(upstream, key, proposed);
                assign(exchange, upstream, key, next, assigned, false);
                return;
            }
            exchange.stickTo(kept ? assigned : proposed);
            exchange.resume(Outcome.CONTINUE);
        });
    }

    private static @Nullable String text(KeyReader reader, CoreContext exchange) {
        byte[] array = reader.array(exchange);
        long range = reader.range(exchange, array);
        return range == KeyReader.NONE || KeyReader.start(range) == KeyReader.end(range)
                ? null
                : text(array, KeyReader.start(range), KeyReader.end(range));
    }

    static String text(byte[] array, int start, int end) {
        // Clients control the key length, and nodes store many keys.
        return end - start <= SessionTerms.MAX_KEY_BYTES
                ? new String(array, start, end - start, StandardCharsets.ISO_8859_1)
                : SessionTerms.DIGEST + HexFormat.of().formatHex(Sha256.scratch(array, start, end));
    }
}
