package io.weir.policy.cache;

import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PeerDirectory;
import io.weir.policy.api.PeerDirectory.CachePeer;
import io.weir.policy.cache.PeerCacheProtocol.PeerCacheRequest;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests a response from the key's owner, and from its successors if it does not reply, before going to the backend.
 * Confined to the exchange's loop.
 */
final class PeerFetch implements PeerTransfer.TransferListener {
    private static final int MAX_PEERS = 3;

    private final CacheStore store;
    private final FilterContext exchange;
    private final CacheRequest asked;
    private final PendingFetch flight;
    private final @Nullable CachedResponse stale;
    private final PeerFetchCallback then;
    private final RequestHead selecting;
    private final PeerDirectory.Group circle;
    private final List<String> ranking;
    private int next;
    private String member = "";

    /** Continues the exchange. Never called within {@link #begin}. */
    interface PeerFetchCallback {
        /** The response is available from the pending fetch, streaming or complete. */
        void onServed(String word);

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
            CacheRequest asked,
            PendingFetch flight,
            @Nullable CachedResponse stale,
            PeerDirectory.Group circle,
            PeerFetchCallback then) {
        this.store = store;
        this.exchange = exchange;
        this.asked = asked;
        this.flight = flight;
        this.stale = stale;
        this.circle = circle;
        this.then = then;
        this.ranking = Rendezvous.cacheRanking(asked.ownerKey(), circle.members());
        this.selecting = PeerCacheProtocol.copy(exchange.head(), asked);
    }

    /** Returns false if this node owns the key or no peer is available. */
    static boolean begin(
            CacheStore store,
            FilterContext exchange,
            CacheRequest asked,
            PendingFetch flight,
            @Nullable CachedResponse stale,
            PeerFetchCallback then) {
        PeerDirectory.Group circle = store.peering().circle();
        RequestHead head = exchange.head();
        if (!isShared(store, asked, circle) || PeerCacheProtocol.isTooLarge(head)) {
            return false;
        }
        return new PeerFetch(store, exchange, asked, flight, stale, circle, then).ask();
    }

    /** Whether a peer should be queried first. */
    static boolean shouldQueryPeer(CacheStore store, CacheRequest asked) {
        PeerDirectory.Group circle = store.peering().circle();
        return isShared(store, asked, circle)
                && !Rendezvous.cacheRanking(asked.ownerKey(), circle.members())
                        .getFirst()
                        .equals(circle.self());
    }

    private static boolean isShared(CacheStore store, CacheRequest asked, PeerDirectory.Group circle) {

        return store.policy().cluster() && circle.members().size() > 1 && !store.wasInvalidated(asked.primary());
    }

    /** Returns false if no peer is left. */
    private boolean ask() {
        while (next < MAX_PEERS && next < ranking.size()) {
            member = ranking.get(next++);
            if (member.equals(circle.self())) {
                break;
            }
            CachePeer peer = store.peering().peer(member);
            if (peer != null) {
                flight.awaitPeer(member);
                ask(peer);
                return true;
            }
        }
        flight.awaitPeer("");
        return false;
    }

    private void ask(CachePeer peer) {
        PeerCacheRequest ask = store.peerRequest(PeerCacheRequest.Kind.ASK, circle.self(), flight.number(), asked);
        byte[] question = PeerCacheProtocol.request(selecting, asked, ask, peer, UpstreamFetch.conditions(stale));
        new PeerTransfer(store, exchange, peer, asked, selecting, flight, stale, true, this).begin(question);
    }

    /** Extends the wait as long as the peer reports progress. */
    @Override
    public void waiting() {
        exchange.resume(Outcome.WAIT);
    }

    @Override
    public void coming(String word) {
        store.stats.peerHits.increment();
        then.onServed(word);
    }

    @Override
    public void renewed() {
        store.stats.peerHits.increment();
        then.onServed(PeerCacheProtocol.HIT);
    }

    @Override
    public void nothing(String word) {
        store.stats.peerMisses.increment();
        flight.awaitPeer("");
        if (word.equals(PeerCacheProtocol.PASS)) {
            store.pass(asked.coalescingKey());
        }
        then.fill(!word.equals(PeerCacheProtocol.PASS));
    }

    @Override
    public void failed() {
        store.stats.peerFailures.increment();
        store.peering().failed(member);
        if (ask()) {
            exchange.resume(Outcome.WAIT);
        } else {
            then.fill(true);
        }
    }
}
