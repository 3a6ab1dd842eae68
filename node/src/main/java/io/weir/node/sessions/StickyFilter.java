package io.weir.node.sessions;

import io.weir.config.model.Upstream.Sticky;
import io.weir.node.balancing.Eligibility;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.KeyReader;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Key-based session affinity: selects the upstream, then the endpoint assigned by the session's owner node. Only a
 * session's first request, or the first after losing its endpoint, waits for the owner. Requests without the key are
 * balanced normally. {@link SessionLearner} assigns the keys that responses issue.
 */
public final class StickyFilter implements Filter {
    static final int MAX_KEY_BYTES = 512;

    private final SessionService sessionService;
    private final Map<Sticky.Learned, KeyReader> readers = new HashMap<>();
    private final Map<Sticky.Learned, SessionLearner.IssuedKey> issuedKeys = new HashMap<>();

    public StickyFilter(SessionService sessionService, UpstreamPlan[] targets, byte[] routeKey) {
        this.sessionService = sessionService;
        for (UpstreamPlan target : targets) {
            Sticky.Learned learned = learned(target);
            if (learned != null) {
                readers.put(learned, KeyReader.of(learned.key(), routeKey));
                issuedKeys.computeIfAbsent(learned, any -> SessionLearner.IssuedKey.of(learned.key()));
            }
        }
    }

    public static boolean serves(UpstreamPlan upstream) {
        return learned(upstream) != null;
    }

    private static Sticky.@Nullable Learned learned(UpstreamPlan upstream) {
        return upstream.model().sticky().orElse(null) instanceof Sticky.Learned learned ? learned : null;
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        UpstreamPlan upstream = exchange.upstream();
        String key = sessionKey(exchange);
        SessionLearner.IssuedKey issued = issuedKeys.get(learned(upstream));
        if (issued != null) {
            new SessionLearner(sessionService, exchange, issued, key).watch();
        }
        if (key == null) {
            return Outcome.CONTINUE;
        }
        String cached = sessionService.cached(upstream.name(), key);
        if (cached != null && Eligibility.keepsSession(upstream, cached)) {
            exchange.stickTo(cached);
            return Outcome.CONTINUE;
        }
        EndpointPlan proposed = exchange.propose(upstream);
        if (proposed == null) {
            if (cached != null) {
                exchange.stickTo(cached); // it may be draining with no other endpoint available
            }
            return Outcome.CONTINUE; // otherwise the balancer reports that there is no endpoint
        }
        assign(exchange, upstream, key, proposed.id(), cached, true);
        return Outcome.WAIT;
    }

    private @Nullable String sessionKey(CoreContext exchange) {
        Sticky.Learned learned = learned(exchange.upstream());
        KeyReader reader = learned == null ? null : readers.get(learned);
        return reader == null ? null : text(reader, exchange);
    }

    @Override
    public Outcome explain(FilterContext context, Consumer<String> note) {
        CoreContext exchange = CoreContext.of(context);
        String key = sessionKey(exchange);
        String cached =
                key == null ? null : sessionService.cached(exchange.upstream().name(), key);
        if (cached != null) {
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
        sessionService.assign(upstream.name(), key, proposed, lost, exchange.loop(), assigned -> {
            boolean kept = assigned.equals(proposed) || Eligibility.keepsSession(upstream, assigned);
            if (!kept && again) {
                assign(exchange, upstream, key, proposed, assigned, false);
                return;
            }
            exchange.stickTo(kept ? assigned : proposed);
            exchange.resume(Outcome.CONTINUE);
        });
    }

    private static @Nullable String text(KeyReader reader, CoreContext exchange) {
        byte[] array = reader.array(exchange);
        long range = reader.range(exchange, array);
        return range == KeyReader.NONE ? null : text(array, KeyReader.start(range), KeyReader.end(range));
    }

    static String text(byte[] array, int start, int end) {
        // Clients control the key length, and nodes store many keys.
        return end - start <= MAX_KEY_BYTES
                ? new String(array, start, end - start, StandardCharsets.ISO_8859_1)
                : "sha256:" + HexFormat.of().formatHex(Sha256.scratch(array, start, end));
    }
}
