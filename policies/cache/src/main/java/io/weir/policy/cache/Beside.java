package io.weir.policy.cache;

import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.FieldName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request that is made for the store, and for who waits for what it brings, beside a client's: other nodes are asked first, like
 * for any other. One exchange without a client; only on its loop.
 */
final class Beside implements PeerFetch.Then {
    /** What of the client's request is about what that client has, or wants to have of it. */
    private static final List<FieldName> ITS_OWN =
            List.of(Asked.RANGE, Asked.IF_RANGE, Asked.IF_NONE_MATCH, Asked.IF_MODIFIED_SINCE);

    private static final byte[] NOTHING = {};

    private final FilterContext exchange;
    private final CacheStore store;
    private final Asked asked;
    private final Flight flight;
    private final @Nullable Stored stale;
    private final String why;

    private Beside(
            FilterContext exchange, CacheStore store, Asked asked, Flight flight, @Nullable Stored stale, String why) {
        this.exchange = exchange;
        this.store = store;
        this.asked = asked;
        this.flight = flight;
        this.stale = stale;
        this.why = why;
    }

    /**
     * The answer is on its way afterwards, unless the request cannot be repeated: by this, or by another that has begun before.
     *
     * @param stale is asked about; null: nothing is
     * @param why in the words of {@code Cache-Status}
     */
    static void begin(CacheStore store, FilterContext exchange, Asked asked, @Nullable Stored stale, String why) {
        Asked whole = asked.whole();
        Flight flight = store.flight(whole, exchange.head());
        if (store.flight(flight.key()) == null) {
            exchange.background()
                    .repeat(own -> store.join(flight) == null
                            ? new Beside(own, store, whole, flight, stale, why).begin()
                            : end(own));
        }
    }

    private Outcome begin() {
        ITS_OWN.forEach(exchange.request()::removeClientHeader);
        return PeerFetch.begin(store, exchange, asked, flight, stale, this) ? Outcome.WAIT : ask();
    }

    /** The backend. */
    private Outcome ask() {
        store.figures.misses.increment();
        new Fetch(store, asked, flight, stale, why).begin(exchange);
        return Outcome.CONTINUE;
    }

    /** Nobody is there for whom this exchange would have to be answered. */
    static Outcome end(FilterContext exchange) {
        exchange.response().send(204, "", NOTHING);
        return Outcome.ANSWERED;
    }

    @Override
    public void given(String word) {
        exchange.resume(end(exchange));
    }

    @Override
    public void fill(boolean forOthers) {
        exchange.resume(ask());
    }
}
