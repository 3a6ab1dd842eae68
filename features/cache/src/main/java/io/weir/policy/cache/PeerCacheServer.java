package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PeerDirectory.CachePeer;
import io.weir.policy.cache.PeerCacheProtocol.PeerCacheRequest;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * Serves peer cache requests with a stored response, an arriving one or a status word. When a peer is instructed to
 * fetch a key that this node owns, this node immediately pulls the response from it. Never forwards to a backend.
 * Thread-safe.
 */
public final class PeerCacheServer implements Filter {
    private static final Problem NOT_A_PEER = Problem.of(403, "not-a-peer", "Not a node of this cluster");
    private static final Problem LEAVING = Problem.of(503, "leaving", "This node is leaving the cluster");
    private static final int MAX_WAITS = 3;
    private static final int MAX_PULL_WAITS = 10;

    private static final byte[] NOTHING = {};

    private final CacheStores stores;

    public PeerCacheServer(CacheStores stores) {
        this.stores = stores;
    }

    private record PeerLookup(CacheStore store, PeerCacheRequest ask, CacheRequest asked) {}

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        String text = head.header(PeerCacheProtocol.ASK);
        if (PeerCacheProtocol.ALIVE.equals(text) && isPeer(head)) {
            return replyStatus(exchange, PeerCacheProtocol.ALIVE);
        }
        PeerCacheRequest ask = text == null ? null : PeerCacheRequest.parse(text);
        if (ask == null || head.method() != Method.GET || exchange.body().length() != 0 || !isPeer(head)) {
            return exchange.deny(NOT_A_PEER);
        }
        CacheStore store = stores.named(ask.policy(), ask.print());
        if (store == null || !store.isCurrent()) {
            return replyStatus(exchange, PeerCacheProtocol.ALONE);
        }
        return lookup(exchange, new PeerLookup(store, ask, CacheRequest.byPeer(head, ask)), 0);
    }

    /** Loads from disk first, as for client requests. */
    private Outcome lookup(FilterContext exchange, PeerLookup question, int loads) {
        CacheStore store = question.store;
        String key = loads == CacheFilter.MAX_LOADS ? null : store.onDisk(question.asked, exchange.head());
        if (key == null) {
            return reply(exchange, question, 0);
        }
        store.load(key, exchange.loop(), _ -> exchange.resume(lookup(exchange, question, loads + 1)));
        return Outcome.WAIT;
    }

    private boolean isPeer(RequestHead head) {
        String expected = stores.peering().token();
        String shown = head.header(PeerCacheProtocol.PEER);
        return !expected.isEmpty()
                && shown != null
                && MessageDigest.isEqual(
                        expected.getBytes(StandardCharsets.ISO_8859_1), shown.getBytes(StandardCharsets.ISO_8859_1));
    }

    private Outcome reply(FilterContext exchange, PeerLookup question, int waits) {
        CacheStore store = question.store;
        boolean pulls = question.ask.kind() == PeerCacheRequest.Kind.PULL;
        // Before the lookup, so that a fetch which ends meanwhile is found in one of the two.
        PendingFetch pulled = pulls ? store.flight(store.flightKey(question.asked, exchange.head())) : null;
        CachedResponse stored = store.find(question.asked, exchange.head());
        if (stored != null) {
            CacheReuse reuse = CacheReuse.of(question.asked.control(), stored.at(System.nanoTime()));
            if (reuse == CacheReuse.FRESH || reuse == CacheReuse.STALE) {
                Outcome given = serve(exchange, question, stored);
                if (given == Outcome.RESPONDED) {
                    return given;
                }
            }
        }
        if (store.isPassing(question.asked.coalescingKey())) {
            return replyStatus(exchange, PeerCacheProtocol.PASS);
        }
        return pulls ? join(exchange, question, pulled, waits) : joinOrGrant(exchange, question, stored, waits);
    }

    private Outcome joinOrGrant(
            FilterContext exchange, PeerLookup question, @Nullable CachedResponse stale, int waits) {
        CacheStore store = question.store;
        PendingFetch own = store.flight(question.asked, exchange.head());
        boolean leaving = stores.isLeaving();
        PendingFetch other = leaving ? store.flight(own.key()) : store.join(own);
        if (other != null) {
            return join(exchange, question, other, waits);
        }
        if (leaving) { // no other node would learn of the fetch, so the next in the ranking decides
            return exchange.deny(LEAVING);
        }
        CachedResponse since = store.findFresh(question.asked, exchange.head());
        if (since != null && serve(exchange, question, since) == Outcome.RESPONDED) {
            store.complete(own);
            return Outcome.RESPONDED;
        }
        CachePeer peer = store.peering().peer(question.ask.from());
        if (peer == null) {
            store.complete(own);
            return replyStatus(exchange, PeerCacheProtocol.ALONE);
        }
        pull(exchange, question, own, stale, peer);
        return replyStatus(exchange, PeerCacheProtocol.FILL);
    }

    /** Copies the response that the peer is about to fetch into this node's cache. */
    private static void pull(
            FilterContext exchange,
            PeerLookup question,
            PendingFetch own,
            @Nullable CachedResponse stale,
            CachePeer peer) {
        CacheStore store = question.store;
        CacheRequest asked = question.asked;
        RequestHead selecting = PeerCacheProtocol.copy(exchange.head(), asked);
        PeerCacheRequest ask = store.peerRequest(
                PeerCacheRequest.Kind.PULL, store.peering().circle().self(), question.ask.flight(), asked);
        byte[] request = PeerCacheProtocol.request(selecting, asked, ask, peer, UpstreamFetch.conditions(stale));
        Pulled pulled = new Pulled(store, asked, own);
        new PeerTransfer(store, exchange, peer, asked, selecting, own, stale, false, pulled).begin(request);
    }

    /** Releases local waiters if the pull fails. */
    private record Pulled(CacheStore store, CacheRequest asked, PendingFetch flight)
            implements PeerTransfer.TransferListener {
        @Override
        public void waiting() {}

        @Override
        public void coming(String word) {}

        @Override
        public void renewed() {}

        @Override
        public void nothing(String word) {
            if (word.equals(PeerCacheProtocol.PASS)) {
                store.pass(asked.coalescingKey());
            }
            store.complete(flight);
        }

        @Override
        public void failed() {
            store.complete(flight);
        }
    }

    private Outcome join(FilterContext exchange, PeerLookup question, @Nullable PendingFetch flight, int waits) {
        boolean pulls = question.ask.kind() == PeerCacheRequest.Kind.PULL;
        if (flight == null || cannotJoin(question.ask, flight) || waits == (pulls ? MAX_PULL_WAITS : MAX_WAITS)) {
            return replyStatus(exchange, PeerCacheProtocol.ALONE);
        }
        if (flight.isBeingFetched()) {
            exchange.response().sendProcessing();
        }
        flight.await(
                exchange,
                question.asked.conditional(),
                () -> exchange.resume(resume(exchange, question, flight, waits)));
        return Outcome.WAIT;
    }

    /** Whether joining would deadlock, or the pull refers to a different fetch. */
    private static boolean cannotJoin(PeerCacheRequest ask, PendingFetch flight) {
        return ask.kind() == PeerCacheRequest.Kind.PULL ? flight.number() != ask.flight() : flight.waitsFor(ask.from());
    }

    /** Continues after a wait: the response has started, the fetch has ended, or it is still pending. */
    private Outcome resume(FilterContext exchange, PeerLookup question, PendingFetch flight, int waits) {
        CacheStore store = question.store;
        boolean whole = question.asked.conditional();
        if (store.isPending(flight, whole)) {
            return reply(exchange, question, waits);
        }
        ArrivingResponse arriving = store.begun(flight, whole);
        return arriving != null && arriving.fits(question.asked, exchange.head())
                ? serve(exchange, store, arriving)
                : reply(exchange, question, waits + 1);
    }

    /** Returns {@link Outcome#CONTINUE} if the entry was removed concurrently. */
    private Outcome serve(FilterContext exchange, PeerLookup question, CachedResponse stored) {
        CacheStore store = question.store;
        if (!CacheResponder.send(exchange, question.asked, stored)) {
            return Outcome.CONTINUE;
        }
        store.stats.peerServed.increment();
        addPeerHeaders(exchange, PeerCacheProtocol.HIT, store.precedingPurges(stored), stored);
        return Outcome.RESPONDED;
    }

    private static Outcome serve(FilterContext exchange, CacheStore store, ArrivingResponse arriving) {
        store.stats.peerServed.increment();
        addPeerHeaders(exchange, PeerCacheProtocol.LIVE, store.precedingPurges(arriving.entry()), arriving.entry());
        exchange.response().serve(arriving.forPeer());
        return Outcome.RESPONDED;
    }

    private static void addPeerHeaders(FilterContext exchange, String word, String outlived, CachedResponse stored) {
        exchange.response().addHeader("weir-peer", word + " " + outlived);
        exchange.response().addHeader("age", Long.toString(stored.age(System.nanoTime())));
    }

    private static Outcome replyStatus(FilterContext exchange, String word) {
        exchange.response().addHeader("weir-peer", word);
        exchange.response().send(204, "", NOTHING);
        return Outcome.RESPONDED;
    }
}
