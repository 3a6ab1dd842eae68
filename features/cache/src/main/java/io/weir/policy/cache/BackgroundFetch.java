package io.weir.policy.cache;

import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A background request that fills the store and serves waiting requests. Tries peers first, like any miss. Runs as an
 * exchange without a client, confined to its loop.
 */
final class BackgroundFetch implements PeerFetch.PeerFetchCallback {
    /** The client's conditional and range headers. */
    private static final List<HeaderName> CLIENT_HEADERS = List.of(
            CacheRequest.RANGE, CacheRequest.IF_RANGE, CacheRequest.IF_NONE_MATCH, CacheRequest.IF_MODIFIED_SINCE);

    private static final byte[] NOTHING = {};

    private final FilterContext exchange;
    private final CacheStore store;
    private final CacheRequest asked;
    private final PendingFetch flight;
    private final @Nullable CachedResponse stale;
    private final String why;

    private BackgroundFetch(
            FilterContext exchange,
            CacheStore store,
            CacheRequest asked,
            PendingFetch flight,
            @Nullable CachedResponse stale,
            String why) {
        this.exchange = exchange;
        this.store = store;
        this.asked = asked;
        this.flight = flight;
        this.stale = stale;
        this.why = why;
    }

    /**
     * Starts a fetch, unless one is already running or the request cannot be repeated.
     *
     * @param stale the entry to revalidate, or null
     * @param why the {@code Cache-Status} forward reason
     */
    static void begin(
            CacheStore store, FilterContext exchange, CacheRequest asked, @Nullable CachedResponse stale, String why) {
        CacheRequest whole = asked.unconditional();
        PendingFetch flight = store.flight(whole, exchange.head());
        if (store.flight(flight.key()) == null) {
            exchange.background()
                    .repeat(own -> store.join(flight) == null
                            ? new BackgroundFetch(own, store, whole, flight, stale, why).begin()
                            : end(own));
        }
    }

    private Outcome begin() {
        CLIENT_HEADERS.forEach(exchange.request()::removeClientHeader);
        return PeerFetch.begin(store, exchange, asked, flight, stale, this) ? Outcome.WAIT : forward();
    }

    /** Forwards to the backend. */
    private Outcome forward() {
        UpstreamFetch fetch = new UpstreamFetch(store, asked, flight, stale, why);
        if (stale == null) {
            fetch.countMiss();
        } else {
            fetch.countNothing();
        }
        fetch.begin(exchange);
        return Outcome.CONTINUE;
    }

    /** Ends the exchange; there is no client to respond to. */
    static Outcome end(FilterContext exchange) {
        exchange.response().send(204, "", NOTHING);
        return Outcome.RESPONDED;
    }

    @Override
    public void onServed(String word) {
        exchange.resume(end(exchange));
    }

    @Override
    public void fill(boolean forOthers) {
        exchange.resume(forward());
    }
}
