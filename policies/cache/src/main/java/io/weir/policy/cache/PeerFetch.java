package io.weir.policy.cache;

import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PeerBook;
import io.weir.policy.api.PeerBook.CachePeer;
import io.weir.policy.cache.PeerWords.PeerAsk;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests a response from the key's owner, and from its successors if it does not reply, before going to the backend.
 * Confined to the exchange's loop.
 */
final class PeerFetch implements Transfer.Told {
    private static final int MAX_ASKED = 3;

    private final CacheStore store;
    private final FilterContext exchange;
    private final Asked asked;
    private final Flight flight;
    private final @Nullable Stored stale;
    private final Then then;
    private final RequestHead selecting;
    private final PeerBook.Circle circle;
    private final List<String> ranking;
    private int next;
    private String member = "";

    /** Continues the exchange. Never called within {@link #begin}. */
    interface Then {
        /** The response is available from the pending fetch, streaming or complete. */
        void given(String word);

        /**
         * The exchange must go to the backend.
         *
         * @param forOthers whether it must also feed the pending fetch
         */
        void fill(boolean forOthers);
    }

    private PeerFetch(
            CacheStore store,
            FilterContext exchange,
            Asked asked,
            Flight flight,
            @Nullable Stored stale,
            PeerBook.Circle circle,
            Then then) {
        this.store = store;
        this.exchange = exchange;
        this.asked = asked;
        this.flight = flight;
        this.stale = stale;
        this.circle = circle;
        this.then = then;
        this.ranking = Rendezvous.cacheRanking(asked.flight(), circle.members());
        this.selecting = PeerWords.copy(exchange.head(), asked);
    }

    /** Returns false if this node owns the key or no peer is available. */
    static boolean begin(
            CacheStore store, FilterContext exchange, Asked asked, Flight flight, @Nullable Stored stale, Then then) {
        PeerBook.Circle circle = store.peering().circle();
        RequestHead head = exchange.head();
        if (!isShared(store, asked, circle) || PeerWords.isTooLarge(head)) {
            return false;
        }
        return new PeerFetch(store, exchange, asked, flight, stale, circle, then).ask();
    }

    /** Whether a peer should be queried first. */
    static boolean isOfUse(CacheStore store, Asked asked) {
        PeerBook.Circle circle = store.peering().circle();
        return isShared(store, asked, circle)
                && !Rendezvous.cacheRanking(asked.flight(), circle.members())
                        .get(0)
                        .equals(circle.self());
    }

    private static boolean isShared(CacheStore store, Asked asked, PeerBook.Circle circle) {
        return store.policy().cluster() && circle.members().size() > 1 && !store.wasInvalidated(asked.primary());
    }

    /** Returns false if no peer is left. */
    private boolean ask() {
        while (next < MAX_ASKED && next < ranking.size()) {
            member = ranking.get(next++);
            if (member.equals(circle.self())) {
                break;
            }
            CachePeer peer = store.peering().peer(member);
            if (peer != null) {
                flight.asks(member);
                ask(peer);
                return true;
            }
        }
        flight.asks("");
        return false;
    }

    private void ask(CachePeer peer) {
        PeerAsk ask = store.ask(PeerAsk.Kind.ASK, circle.self(), flight.number(), asked);
        byte[] question = PeerWords.question(selecting, asked, ask, peer, Fetch.conditions(stale));
        new Transfer(store, exchange, peer, asked, selecting, flight, stale, true, this).begin(question);
    }

    /** Extends the wait as long as the peer reports progress. */
    @Override
    public void waiting() {
        exchange.resume(Outcome.WAIT);
    }

    @Override
    public void coming(String word) {
        store.figures.peerHits.increment();
        then.given(word);
    }

    @Override
    public void renewed() {
        store.figures.peerHits.increment();
        then.given(PeerWords.HIT);
    }

    @Override
    public void nothing(String word) {
        store.figures.peerMisses.increment();
        flight.asks("");
        if (word.equals(PeerWords.PASS)) {
            store.pass(asked.flight());
        }
        then.fill(!word.equals(PeerWords.PASS));
    }

    @Override
    public void failed() {
        store.figures.peerFailures.increment();
        store.peering().failed(member);
        if (ask()) {
            exchange.resume(Outcome.WAIT);
        } else {
            then.fill(true);
        }
    }
}
