package io.weir.policy.cache;

import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.LiveAnswer;
import io.weir.policy.cache.decide.Reuse;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.RequestHead;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * An answer that will be stored, and has begun to come.
 *
 * @param entry as it will be stored, but without its body
 * @param vary by which fields of requests answers differ
 * @param variant what they were in the request that it answers
 * @param lasting the body for clients of this node
 */
record Arriving(Stored entry, GrowingBody body, List<FieldName> vary, String variant, LastingBody lasting) {
    /** @param head of the request that it answers */
    static Arriving of(CacheStore store, Asked asked, RequestHead head, Stored entry, GrowingBody body) {
        List<FieldName> vary = entry.head().vary().stream().map(FieldName::of).toList();
        Rest.Wanted wanted = new Rest.Wanted(store, asked.whole(), entry, body.length());
        return new Arriving(entry, body, vary, Variants.values(vary, head), new LastingBody(wanted, body));
    }

    /** Whether it answers this request as well. */
    boolean fits(Asked asked, RequestHead head) {
        return !body.isCut() && Reuse.of(asked.control(), entry.at(System.nanoTime())) == Reuse.FRESH && isFor(head);
    }

    /** Whether it is the variant that answers this request, fresh or not. */
    boolean isFor(RequestHead head) {
        return variant.equals(Variants.values(vary, head));
    }

    LiveAnswer forClient() {
        return new LiveAnswer(entry.headBytes(), lasting);
    }

    /** Which looks for the rest itself, if it has clients for it. */
    LiveAnswer forPeer() {
        return new LiveAnswer(entry.headBytes(), body);
    }

    /**
     * A growing body as clients of this node read it: when no more comes from where it came, all of them go on together with what a
     * {@link Rest} finds. Thread-safe.
     */
    private static final class LastingBody implements LiveAnswer.Body {
        /** What is cut off time and again is given up. */
        private static final int MAX_SOURCES = 4;

        private final Rest.Wanted wanted;
        private final List<Runnable> waiting = new ArrayList<>(2);
        private GrowingBody source;
        private int sources = 1;
        private int reading;
        private boolean searching;

        LastingBody(Rest.Wanted wanted, GrowingBody source) {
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
        public ByteBuffer from(long position, int most) {
            return source().from(position, most);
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
        public synchronized boolean isCut() {
            return !searching && source.isCut();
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
        public boolean findRest(FilterContext reader) {
            synchronized (this) {
                if (searching || !source.isCut()) {
                    return true;
                }
                if (sources == MAX_SOURCES || !wanted.isProvable()) {
                    return false;
                }
                sources++;
                searching = true;
            }
            Rest.search(wanted, reader, this::goOn);
            return true;
        }

        /** {@code found}: the same from its first byte on; empty: there is nothing. */
        private void goOn(Optional<GrowingBody> found) {
            List<Runnable> told;
            synchronized (this) {
                sources = found.isPresent() ? sources : MAX_SOURCES;
                found.ifPresent(this::read);
                searching = false;
                told = List.copyOf(waiting);
                waiting.clear();
            }
            told.forEach(Runnable::run);
        }

        private void read(GrowingBody next) {
            next.enter(reading);
            source.leave(reading);
            source = next;
        }
    }

    /**
     * Looks for an answer that was cut off while clients read it, in all the usual ways: the store, what others fetch, other nodes, a
     * backend. An exchange without a client, which waits like those that have one; only on its loop.
     */
    private static final class Rest {
        private static final int MAX_LOOKS = 3;

        private final FilterContext exchange;
        private final Wanted wanted;
        private final Consumer<Optional<GrowingBody>> then;

        /**
         * What has to come again.
         *
         * @param asked what all can have
         * @param entry whose head clients have
         * @param length of the whole
         */
        record Wanted(CacheStore store, Asked asked, Stored entry, long length) {
            /** Without a strong validator nobody can tell whether what comes next is the same. */
            boolean isProvable() {
                return is(entry.head(), length);
            }

            boolean is(StoredHead head, long itsLength) {
                return itsLength == length && entry.head().isSameAs(head);
            }
        }

        private Rest(FilterContext exchange, Wanted wanted, Consumer<Optional<GrowingBody>> then) {
            this.exchange = exchange;
            this.wanted = wanted;
            this.then = then;
        }

        /**
         * Beside an exchange that reads it.
         *
         * @param then is told where the same comes from its first byte on; empty: there is nothing
         */
        static void search(Wanted wanted, FilterContext reader, Consumer<Optional<GrowingBody>> then) {
            reader.background().repeat(own -> new Rest(own, wanted, then).look(1));
        }

        private Outcome look(int looks) {
            CacheStore store = wanted.store;
            Asked asked = wanted.asked;
            Stored stored = store.find(asked, exchange.head());
            if (stored != null && wanted.is(stored.head(), stored.body().length())) {
                return end(GrowingBody.copy(stored.body()));
            }
            boolean replaced = stored != null && stored.arrivedNanos() - wanted.entry.arrivedNanos() > 0;
            if (replaced || looks > MAX_LOOKS || store.isPassing(asked.flight())) {
                return end(Optional.empty());
            }
            Beside.begin(store, exchange, asked, null, "uri-miss");
            Flight flight = store.flight(store.flightKey(asked, exchange.head()));
            if (flight == null) {
                return look(looks + 1); // it has landed this very moment
            }
            flight.await(exchange, false, () -> exchange.resume(goOn(flight, looks)));
            return Outcome.WAIT;
        }

        private Outcome goOn(Flight flight, int looks) {
            if (wanted.store.isUnderWay(flight, false)) {
                return look(looks);
            }
            Arriving arriving = wanted.store.begun(flight, false);
            if (arriving == null || arriving.body().isCut() || !arriving.isFor(exchange.head())) {
                return look(looks + 1);
            }
            boolean same = wanted.is(arriving.entry().head(), arriving.body().length());
            return end(same ? Optional.of(arriving.body()) : Optional.empty());
        }

        private Outcome end(Optional<GrowingBody> found) {
            then.accept(found);
            return Beside.end(exchange);
        }
    }
}
