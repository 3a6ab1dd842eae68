package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PeerDirectory.CachePeer;
import io.weir.policy.api.PeerDirectory.PeerReplyListener;
import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.CacheStores.CachePeers;
import io.weir.policy.cache.GrowingBody.BodyAccumulator;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.decide.CacheFreshness;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestHead;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Receives a response from a peer's cache and feeds a pending fetch, like {@link UpstreamFetch}. Confined to one loop. */
final class PeerTransfer implements PeerReplyListener {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** Limit on consecutive probes that get no connection: about eight seconds. */
    private static final int MAX_UNKNOWN = 5;

    private final CacheStore store;
    private final CacheRequest asked;
    private final RequestHead selecting;
    private final PendingFetch flight;
    private final @Nullable CachedResponse stale;
    private final boolean copy;
    private final TransferListener transferListener;
    private final BodyAccumulator filling;
    private final FilterContext exchange;
    private final CachePeer peer;
    private long askedNanos;
    private boolean doubted;
    private int unknown;
    private String word = "";
    private @Nullable StoredHead head;
    private long arrivedNanos;
    private long arrivedAfter;
    private long purged;
    private boolean over;

    /** Receives the outcome, once. */
    interface TransferListener {
        /** The peer reports that a fetch is in progress. */
        void waiting();

        /** The response has started. The transfer will complete the pending fetch. */
        void coming(String word);

        /** The entry was revalidated and the pending fetch is complete. */
        void renewed();

        /** The peer replied with a status word. The pending fetch is unchanged. */
        void nothing(String word);

        /** There was no usable reply. The pending fetch is unchanged. */
        void failed();
    }

    /**
     * @param exchange the originating exchange, which may end first
     * @param selecting a copy of the request that outlives the exchange
     * @param stale the entry to revalidate, or null
     * @param copy whether the peer owns the key
     */
    PeerTransfer(
            CacheStore store,
            FilterContext exchange,
            CachePeer peer,
            CacheRequest asked,
            RequestHead selecting,
            PendingFetch flight,
            @Nullable CachedResponse stale,
            boolean copy,
            TransferListener transferListener) {
        this.store = store;
        this.exchange = exchange;
        this.peer = peer;
        this.asked = asked;
        this.selecting = selecting;
        this.flight = flight;
        this.stale = stale != null && stale.body().retain() ? stale : null;
        this.copy = copy;
        this.transferListener = transferListener;
        this.filling = new BodyAccumulator(store);
    }

    /** Sends the request. */
    void begin(byte[] question) {
        askedNanos = System.nanoTime();
        exchange.background().askPeer(peer, question, CachePeers.SILENCE_TIMEOUT, this);
    }

    @Override
    public void onProgress() {
        // Only a pull passes the report on. Each cycle of waiting nodes has one that asks, so no report goes round for
        // ever.
        if (!copy) {
            flight.onPeerProgress();
        }
        transferListener.waiting();
    }

    @Override
    public void onHead(ParsedResponse parsed) {
        StoredHead arrived = StoredHead.of(parsed, store.clock.millis() / 1000);
        String[] words = arrived.header("weir-peer").split(" ", 2);
        word = words[0];
        if (word.isEmpty()) {
            over = true;
            transferListener.failed(); // not a peer
            return;
        }
        boolean there = word.equals(PeerCacheProtocol.HIT) || word.equals(PeerCacheProtocol.LIVE);
        if (!there) {
            return;
        }
        arrivedNanos = System.nanoTime();
        arrivedAfter = (arrivedNanos - askedNanos) / 1_000_000_000L;
        StoredHead plain = arrived.without("weir-peer");
        // Read before the log, so that concurrent purges are caught later.
        purged = store.lastPurge();
        Set<String> outlived = Set.of((words.length < 2 ? "" : words[1]).split("\\."));
        CachedResponse known = parsed.status() == 304 ? stale : null;
        PurgeTarget place =
                known == null ? new PurgeTarget(asked.authority(), asked.target(), plain.tags()) : known.place();
        boolean good = !flight.isOutdated() && !store.hasUnseenPurge(place, outlived);
        if (good && parsed.status() == 304) {
            renew(plain);
        } else if (good && parsed.status() != 304 && filling.begin(length(plain))) {
            head = plain;
            store.recordVary(asked, plain.vary(), flight, selecting);
            CachedResponse begun = entry(plain, length(plain), StoredBody.NONE);
            flight.open(ArrivingResponse.of(store, asked, selecting, begun, filling.growing()));
            transferListener.coming(word);
        } else {
            over = true;
            transferListener.failed();
        }
    }

    private static long length(StoredHead arrived) {
        String text = arrived.header("content-length");
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    private void renew(StoredHead confirmation) {
        over = true;
        CachedResponse known = stale;
        if (known == null) {
            transferListener.failed();
            return;
        }
        CachedResponse renewed = entry(
                known.head().merged(confirmation), known.body().length(), known.body(), confirmation.header("age"));
        put(renewed);
        store.complete(flight);
        transferListener.renewed();
    }

    private void put(CachedResponse arrived) {
        if (copy) {
            store.putCopy(asked, selecting, arrived);
        } else {
            store.put(asked, selecting, arrived);
        }
    }

    private CachedResponse entry(StoredHead of, long length, StoredBody body) {
        return entry(of, length, body, of.header("age"));
    }

    /** RFC 9111 §4.2.3 also applies between peers. */
    private CachedResponse entry(StoredHead of, long length, StoredBody body, String ageField) {
        long age = CacheFreshness.initialAge(
                CacheFreshness.ageValue(ageField), of.times().date(), of.nowSeconds() - arrivedAfter, of.nowSeconds());
        PurgeTarget place = new PurgeTarget(asked.authority(), asked.target(), of.tags());
        return new CachedResponse(
                asked.route(), place, of.kept(length), body, store.lifetime(of), age, arrivedNanos, purged);
    }

    @Override
    public void onData(byte[] data) {
        if (!over && head != null) {
            flight.onPeerProgress();
            unknown = 0;
            filling.add(data);
        }
    }

    /** Either the backend is slow, or the other node is gone. */
    @Override
    public boolean onSilence() {
        if (!over && !doubted) {
            doubted = true;
            exchange.background().askPeer(peer, PeerCacheProtocol.alive(peer), PROBE_TIMEOUT, new LivenessProbe());
        }
        return !over;
    }

    /** Probes whether the peer is still alive. */
    private final class LivenessProbe implements PeerReplyListener {
        @Override
        public void onHead(ParsedResponse anything) {
            doubted = false;
            unknown = 0;
            flight.onPeerProgress();
        }

        @Override
        public void onData(byte[] data) {}

        @Override
        public boolean onSilence() {
            return false;
        }

        @Override
        public void onEnd() {}

        @Override
        public void onFailure() {
            if (doubted) {
                store.peering().failed(peer.member());
                cut();
            }
        }

        @Override
        public void onNotSent() {
            if (++unknown == MAX_UNKNOWN) {
                onFailure();
            } else {
                doubted = false;
            }
        }
    }

    /** Aborts the body. */
    private void cut() {
        if (!over) {
            over = true;
            end();
        }
    }

    /** Retires the fetch first, so that interrupted readers do not rejoin it. */
    private void end() {
        store.retire(flight);
        filling.end();
        store.complete(flight);
    }

    private void release() {
        CachedResponse known = stale;
        if (known != null) {
            known.body().release();
        }
    }

    @Override
    public void onEnd() {
        release();
        if (over) {
            return;
        }
        over = true;
        StoredHead arrived = head;
        if (arrived == null) {
            transferListener.nothing(word);
            return;
        }
        ByteBuffer body = filling.body();
        if (body.remaining() == length(arrived) && !flight.isOutdated()) {
            put(entry(arrived, body.remaining(), StoredBody.of(body)));
        }
        end();
    }

    @Override
    public void onFailure() {
        release();
        if (head != null) {
            cut();
        } else if (!over) {
            over = true;
            transferListener.failed();
        }
    }
}
