package io.weir.node.sessions;

import io.weir.node.sessions.decide.Assignment;
import io.weir.node.state.CoreContext;
import io.weir.node.state.Eligibility;
import io.weir.node.state.EndpointPlan;
import io.weir.policy.api.Filter.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the endpoint of a session with {@code scope: gateway} while regions are in effect. The session's endpoint may be unknown or
 * unreachable in this region. If each region then moved the session, it would change its endpoint with each change of region.
 *
 * <p>So a region records the endpoint that it uses, and moves the session only when it loses that one. Otherwise its record is a
 * substitute, and the session stays as it is for the other regions. One for each request.
 */
record SessionAcrossRegions(SessionService gateway, SessionService region, CoreContext exchange, String key) {
    /** @param shared the endpoint of the session, if this node has it */
    Outcome find(@Nullable String shared) {
        if (shared != null && isUsable(shared)) {
            follow(shared);
            return Outcome.CONTINUE;
        }
        String own = region.cached(upstream(), key);
        if (own != null && isUsable(own)) {
            if (shared != null && !shared.equals(Assignment.NOWHERE)) {
                exchange.stickTo(own);
                return Outcome.CONTINUE;
            }
            return propose(own, shared);
        }
        EndpointPlan proposed = StickyFilter.propose(gateway, exchange, key, own);
        if (proposed != null) {
            return propose(proposed.id(), shared);
        }
        String last = own != null ? own : shared;
        if (last != null) {
            exchange.stickTo(last); // it may be draining with no other endpoint available
        }
        return Outcome.CONTINUE;
    }

    private Outcome propose(String proposed, @Nullable String shared) {
        // A wait may be needed at the gateway's owner and at the region's, and again for a move.
        exchange.extendWait(StickyFilter.EXTRA_WAIT_NANOS);
        if (shared != null) {
            onShared(shared, proposed, true);
        } else {
            assign(gateway, proposed, null, found -> onShared(found, proposed, true));
        }
        return Outcome.WAIT;
    }

    private void onShared(String shared, String proposed, boolean mayMove) {
        assign(region, isUsable(shared) ? shared : proposed, null, own -> {
            if (shared.equals(proposed) || isUsable(shared)) {
                follow(shared);
                exchange.resume(Outcome.CONTINUE);
            } else if (mayMove && (own.equals(shared) || shared.equals(Assignment.NOWHERE))) {
                assign(gateway, proposed, shared, moved -> onShared(moved, proposed, false));
            } else if (isUsable(own)) {
                resume(own);
            } else {
                assign(region, proposed, own, next -> resume(isUsable(next) ? next : proposed));
            }
        });
    }

    private void follow(String shared) {
        if (!shared.equals(region.cached(upstream(), key))) {
            region.learn(upstream(), key, shared, exchange.loop(), () -> {});
        }
        exchange.stickTo(shared);
    }

    private void resume(String endpoint) {
        exchange.stickTo(endpoint);
        exchange.resume(Outcome.CONTINUE);
    }

    private void assign(SessionService sessions, String proposed, @Nullable String lost, Consumer<String> then) {
        sessions.assign(
                upstream(),
                key,
                proposed,
                lost,
                exchange.loop(),
                found -> then.accept(
                        found.equals(SessionService.BY_HASH)
                                ? StickyFilter.byHashOr(exchange.upstream(), key, proposed)
                                : found));
    }

    private boolean isUsable(String endpoint) {
        return Eligibility.keepsSession(exchange.upstream(), endpoint);
    }

    private String upstream() {
        return exchange.upstream().name();
    }
}
