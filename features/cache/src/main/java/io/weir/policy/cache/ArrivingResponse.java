package io.weir.policy.cache;

import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.StreamingResponse;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A cacheable response whose body is still arriving.
 *
 * @param entry the future cache entry, without its body
 * @param vary the request headers it varies on
 * @param variant their values in the originating request
 * @param lasting the body for this node's clients
 */
record ArrivingResponse(
        CachedResponse entry, GrowingBody body, List<HeaderName> vary, String variant, ResumableBody lasting) {
    /** @param head the originating request */
    static ArrivingResponse of(
            CacheStore store, CacheRequest asked, RequestHead head, CachedResponse entry, GrowingBody body) {
        List<HeaderName> vary = entry.head().vary().stream().map(HeaderName::of).toList();
        ResumeFetch.ResumeTarget wanted =
                new ResumeFetch.ResumeTarget(store, asked.unconditional(), entry, body.length());
        return new ArrivingResponse(entry, body, vary, Variants.values(vary, head), new ResumableBody(wanted, body));
    }

    /** Whether it also satisfies this request. */
    boolean fits(CacheRequest asked, RequestHead head) {
        return !body.isAborted()
                && CacheReuse.of(asked.control(), entry.at(System.nanoTime())) == CacheReuse.FRESH
                && isFor(head);
    }

    /** Whether it is the right variant for this request, fresh or not. */
    boolean isFor(RequestHead head) {
        return variant.equals(Variants.values(vary, head));
    }

    StreamingResponse forClient() {
        return new StreamingResponse(entry.headBytes(), lasting);
    }

    /** Not resumable: the peer resumes the body itself if its clients need it. */
    StreamingResponse forPeer() {
        return new StreamingResponse(entry.headBytes(), body);
    }

    /**
     * A growing body read by this node's clients. If its source fails, all readers continue from the one that {@link
     * ResumeFetch} finds. Thread-safe.
     */
    private static final class ResumableBody implements StreamingResponse.Body {
        /** Gives up after repeated interruptions. */
        private static final int MAX_SOURCES = 4;

        private final ResumeFetch.ResumeTarget wanted;
        private final List<Runnable> waiting = new ArrayList<>(2);
        private GrowingBody source;
        private int sources = 1;
        private int reading;
        private boolean searching;

        ResumableBody(ResumeFetch.ResumeTarget wanted, GrowingBody source) {
            this.wanted = wanted;
            this.source = source;
        }

        private synchronized GrowingBody source() {
            return source;
        }

        @Override
        public long length() {
            return source().length();
        }

        @Override
        public ByteBuffer from(long position, int max) {
            return source().from(position, max);
        }

        @Override
        public synchronized void enter() {
            reading++;
            source.enter();
        }

        @Override
        public synchronized void leave() {
            reading--;
            source.leave();
        }

        @Override
        public synchronized boolean isAborted() {
            return !searching && source.isAborted();
        }

        @Override
        public void await(long position, Executor loop, Runnable then) {
            GrowingBody from;
            synchronized (this) {
                if (searching) {
                    waiting.add(() -> loop.execute(then));
                    return;
                }
                from = source;
            }
            from.await(position, loop, then);
        }

        @Override
        public boolean tryResume(FilterContext reader) {
            synchronized (this) {
                if (searching || !source.isAborted()) {
                    return true;
                }
                if (sources == MAX_SOURCES || !wanted.isProvable()) {
                    return false;
                }
                sources++;
                searching = true;
            }
            ResumeFetch.search(wanted, reader, this::resume);
            return true;
        }

        /** @param found the same body from its first byte; empty if there is none */
        private void resume(Optional<GrowingBody> found) {
            List<Runnable> waiters;
            synchronized (this) {
                sources = found.isPresent() ? sources : MAX_SOURCES;
                found.ifPresent(this::read);
                searching = false;
                waiters = List.copyOf(waiting);
                waiting.clear();
            }
            waiters.forEach(Runnable::run);
        }

        private void read(GrowingBody next) {
            next.enter(reading);
            source.leave(reading);
            source = next;
        }
    }

    /**
     * Finds an interrupted response again: in the store, a pending fetch, a peer or a backend. Runs as an exchange
     * without a client, waits like any other, and is confined to its loop.
     */
    private static final class ResumeFetch {
        private static final int MAX_LOOKS = 3;

        private final FilterContext exchange;
        private final ResumeTarget wanted;
        private final Consumer<Optional<GrowingBody>> then;

        /**
         * The response to fetch again.
         *
         * @param asked the request without client-specific parts
         * @param entry has the head that clients received
         * @param length the full body length
         */
        record ResumeTarget(CacheStore store, CacheRequest asked, CachedResponse entry, long length) {
            /** Only a strong validator proves that the new body is the same. */
            boolean isProvable() {
                return is(entry.head(), length);
            }

            boolean is(StoredHead head, long itsLength) {
                return itsLength == length && entry.head().isSameAs(head);
            }
        }

        private ResumeFetch(FilterContext exchange, ResumeTarget wanted, Consumer<Optional<GrowingBody>> then) {
            this.exchange = exchange;
            this.wanted = wanted;
            this.then = then;
        }

        /**
         * Starts a background search from a reading exchange.
         *
         * @param then receives the same body from its first byte, or empty
         */
        static void search(ResumeTarget wanted, FilterContext reader, Consumer<Optional<GrowingBody>> then) {
            reader.background().repeat(own -> new ResumeFetch(own, wanted, then).look(1));
        }

        private Outcome look(int looks) {
            CacheStore store = wanted.store;
            CacheRequest asked = wanted.asked;
            CachedResponse stored = store.find(asked, exchange.head());
            if (stored != null && wanted.is(stored.head(), stored.body().length())) {
                return end(GrowingBody.copy(stored.body()));
            }
            boolean replaced = stored != null && stored.arrivedNanos() - wanted.entry.arrivedNanos() > 0;
            if (replaced || looks > MAX_LOOKS || store.isPassing(asked.coalescingKey())) {
                return end(Optional.empty());
            }
            BackgroundFetch.begin(store, exchange, asked, null, "uri-miss");
            PendingFetch flight = store.flight(store.flightKey(asked, exchange.head()));
            if (flight == null) {
                return look(looks + 1); // it has just completed
            }
            flight.await(exchange, false, () -> exchange.resume(goOn(flight, looks)));
            return Outcome.WAIT;
        }

        private Outcome goOn(PendingFetch flight, int looks) {
            if (wanted.store.isPending(flight, false)) {
                return look(looks);
            }
            ArrivingResponse arriving = wanted.store.begun(flight, false);
            if (arriving == null || arriving.body().isAborted() || !arriving.isFor(exchange.head())) {
                return look(looks + 1);
            }
            boolean same = wanted.is(arriving.entry().head(), arriving.body().length());
            return end(same ? Optional.of(arriving.body()) : Optional.empty());
        }

        private Outcome end(Optional<GrowingBody> found) {
            then.accept(found);
            return BackgroundFetch.end(exchange);
        }
    }
}
