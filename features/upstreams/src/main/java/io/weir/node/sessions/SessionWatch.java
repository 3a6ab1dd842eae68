package io.weir.node.sessions;

import io.weir.node.sessions.decide.Assignment;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows what becomes of a session during one request. It keeps the session while the request is open, assigns a key that the response
 * issues, and moves or ends the session. A response that changes something waits for the owner, so that the client's next request finds
 * that on any node. Confined to the request's loop.
 */
final class SessionWatch
        implements ResponseTranslation,
                CoreContext.LateTranslation,
                CoreContext.RecordObserver,
                Runnable,
                LongSupplier {
    /** The end of a shorter request is no use of its own. */
    private static final long LONG_NANOS = 250_000_000;

    private final SessionService sessions;
    private final CoreContext exchange;
    private final UpstreamPlan upstream;
    private final @Nullable IssuedKey issued;
    private final @Nullable String presented;
    private final boolean moves;
    private long beganNanos;
    private long refreshedNanos;
    private boolean hasResponse;
    private boolean hasEnded;

    /** Of {@link OpenSessions}. */
    int position = -1;

    /**
     * @param presented the key of the request
     * @param moves false where an endpoint that fails here may work for other regions
     */
    SessionWatch(
            SessionService sessions,
            CoreContext exchange,
            UpstreamPlan upstream,
            @Nullable IssuedKey issued,
            @Nullable String presented,
            boolean moves) {
        this.sessions = sessions;
        this.exchange = exchange;
        this.upstream = upstream;
        this.issued = issued;
        this.presented = presented;
        this.moves = moves;
    }

    void begin() {
        if (exchange.isUpgrade()) {
            exchange.onUpstreamHead(this::onHandshake);
        }
        exchange.translateLate(this);
        if (presented != null) {
            beganNanos = System.nanoTime();
            refreshedNanos = beganNanos;
            OpenSessions.ofLoop().add(this, exchange.loop());
            exchange.setSessionId(this);
            exchange.onEnd(this);
            exchange.onRecord(this);
        }
    }

    /** The id of the session. */
    @Override
    public long getAsLong() {
        return presented == null ? 0 : SessionTerms.id(StickyFilter.learned(upstream), presented);
    }

    /** While the request is open. A later revision may have shortened the idle time. */
    void keepAlive(long nowNanos) {
        if (nowNanos - refreshedNanos >= sessions.idleNanos(upstream.name()) / 8) {
            refreshedNanos = nowNanos;
            refresh();
        }
    }

    private void refresh() {
        String endpoint = exchange.stuckTo();
        if (presented != null && endpoint != null && !hasEnded && sessions.cached(upstream.name(), presented) == null) {
            sessions.assign(upstream.name(), presented, endpoint, null, exchange.loop(), _ -> {});
        }
    }

    /** The request has ended. */
    @Override
    public void run() {
        OpenSessions.ofLoop().remove(this);
    }

    @Override
    public void recorded(CoreContext ended, ExchangeRecord record) {
        String endpoint = exchange.stuckTo();
        boolean hasFailed = !hasResponse && record.problem != null && exchange.endpoint() != null;
        if (presented != null && endpoint != null && hasFailed && moves) {
            sessions.moveIfNew(upstream.name(), presented, endpoint, Assignment.NOWHERE, exchange.loop(), () -> {});
        } else if (hasResponse && System.nanoTime() - beganNanos > LONG_NANOS) {
            refresh(); // the idle time begins now
        }
    }

    @Override
    public boolean translates(ParsedResponse head) {
        hasResponse = true;
        EndpointPlan responding = exchange.endpoint();
        // A policy may have sent the request on to another upstream.
        return responding != null
                && responding.upstream().equals(upstream.name())
                && (changedKey(head) != null || hasLeftItsEndpoint(head));
    }

    @Override
    public ResponseTranslation get() {
        return this;
    }

    /** The start of a tunnel cannot wait, so a change is only on the way to the owner when the client gets it. */
    private void onHandshake(ParsedResponse head) {
        if (head.status() == 101 && translates(head)) {
            change(head, () -> {});
        }
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        HeaderTable headers = head.headers();
        int status = head.status();
        byte[] lines = Arrays.copyOfRange(
                head.buffer(), headers.count() == 0 ? headers.end() : headers.lineStart(0), headers.end());
        if (translates(head)) {
            Executor resume = to.suspend();
            change(head, () -> resume.execute(() -> to.passThrough(status, lines)));
        } else {
            to.passThrough(status, lines);
        }
    }

    /** A key that the response issues, or {@link IssuedKey#DELETED}. The request's own key is not new, so a retry does not move it. */
    private @Nullable String changedKey(ParsedResponse head) {
        String key = issued == null ? null : issued.in(head);
        return key == null || key.equals(presented) || key.equals(IssuedKey.DELETED) && presented == null ? null : key;
    }

    private boolean hasLeftItsEndpoint(ParsedResponse head) {
        String own = exchange.stuckTo();
        EndpointPlan responding = exchange.endpoint();
        return moves && own != null && responding != null && !responding.isCalled(own) && head.status() < 500;
    }

    private void change(ParsedResponse head, Runnable then) {
        String endpoint = Objects.requireNonNull(exchange.endpoint()).id();
        String key = changedKey(head);
        String own = exchange.stuckTo();
        Runnable rest = key == null || key.equals(IssuedKey.DELETED) ? then : () -> learn(key, endpoint, then);
        if (presented != null && own != null && IssuedKey.DELETED.equals(key)) {
            hasEnded = true;
            sessions.release(upstream.name(), presented, own);
            then.run();
        } else if (presented == null || own == null || !hasLeftItsEndpoint(head)) {
            rest.run();
        } else if (exchange.hasLostSession()) {
            sessions.assign(upstream.name(), presented, endpoint, own, exchange.loop(), _ -> rest.run());
        } else {
            sessions.moveIfNew(upstream.name(), presented, own, endpoint, exchange.loop(), rest);
        }
    }

    private void learn(String key, String endpoint, Runnable then) {
        // Some clients send a quoted cookie back without its quotes.
        String bare = issued != null && issued.isCookie() ? StickyFilter.unquoted(key) : key;
        sessions.learn(
                upstream.name(),
                key,
                endpoint,
                exchange.loop(),
                bare.equals(key) ? then : () -> sessions.learn(upstream.name(), bare, endpoint, exchange.loop(), then));
    }

    @Override
    public void onData(byte[] data, Response to) {
        to.body(data);
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        to.end(trailers);
    }
}
