package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.cache.decide.Reuse;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Answers from what is stored on this node (RFC 9111), and stores what backends answer. Requests for the same that come while
 * one is under way wait for it. Thread-safe; no look-up takes a lock.
 */
public final class CacheFilter implements Filter {

    private static final Problem NOT_STORED = Problem.of(504, "not-cached", "No cached response");

    /** So often a request waits for others, if each time there is nothing for it; then it goes itself. */
    private static final int MAX_WAITS = 5;

    private static final long MAX_FOR_A_PART = 3_000_000_000L;

    /** By what the answers differ, and the answer. */
    static final int MAX_LOADS = 2;

    private final CacheStore store;
    private final CacheStores stores;
    private final KeyRule rule;
    private final RouteKey route;
    private final SameResource same;

    /** @param identity fields by which backends are told who calls */
    public CacheFilter(
            CachePolicy policy, CacheStores stores, RouteKey route, SameResource same, FieldName... identity) {
        this.same = same;
        this.route = route;
        this.stores = stores;
        this.store = stores.of(policy);
        this.rule = store.rule();
        rule.own().add(identity);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Method method = exchange.head().method();
        if (method != Method.GET && method != Method.HEAD) {
            Invalidation.watch(stores, same, exchange);
            return pass(exchange, "method", "");
        }
        if (exchange.isWebSocket() || exchange.body().length() != 0) {
            return Outcome.CONTINUE;
        }
        rule.surplus(exchange, route).forEach(exchange.request()::removeQueryParameter);
        Asked asked = Asked.of(exchange, rule, route);
        if (asked.preconditions() || !store.isCurrent()) {
            return asked.control().onlyIfCached() ? nothing(exchange) : pass(exchange, "bypass", "");
        }
        return look(exchange, asked, 0);
    }

    /** What may be on disk comes to memory first: a look at by what the answers differ, and one at the answer. */
    private Outcome look(FilterContext exchange, Asked asked, int loads) {
        String key = loads == MAX_LOADS ? null : store.onDisk(asked, exchange.head());
        if (key == null) {
            return decide(exchange, asked, 0, "");
        }
        store.load(key, exchange.loop(), found -> exchange.resume(loaded(exchange, asked, key, loads + 1, found)));
        return Outcome.WAIT;
    }

    /** An answer is given also where memory has no room for it. */
    private Outcome loaded(FilterContext exchange, Asked asked, String key, int loads, Optional<Held> found) {
        boolean told = !asked.isDiscriminated() || !key.equals(asked.primary());
        return found.isPresent()
                        && found.get() instanceof Stored stored
                        && told
                        && asked.takes(stored)
                        && !store.isPurged(stored)
                ? decide(exchange, asked, stored, 0, "")
                : look(exchange, asked, loads);
    }

    /** @param why it has waited for others, in the words of {@code Cache-Status}; empty: it has not */
    private Outcome decide(FilterContext exchange, Asked asked, int waits, String why) {
        Stored stored = store.find(asked, exchange.head());
        return stored == null ? missing(exchange, asked, waits) : decide(exchange, asked, stored, waits, why);
    }

    private Outcome decide(FilterContext exchange, Asked asked, Stored stored, int waits, String why) {
        Reuse.Stored known = stored.at(System.nanoTime());
        return switch (Reuse.of(asked.control(), known)) {
            case FRESH -> give(exchange, asked, stored, true, waits, why);
            case STALE -> give(exchange, asked, stored, false, waits, why);
            case STALE_REFRESH -> {
                if (!rule.isOverridden(exchange.head())) {
                    Beside.begin(store, exchange, asked, stored, "stale");
                }
                yield give(exchange, asked, stored, false, waits, why);
            }
            case ASK -> fetch(exchange, asked, stored, waits, known.isGood() ? "request" : "stale");
            case NOTHING -> nothing(exchange);
        };
    }

    private Outcome missing(FilterContext exchange, Asked asked, int waits) {
        return asked.control().onlyIfCached()
                ? nothing(exchange)
                : fetch(exchange, asked, null, waits, store.isVaried(asked) ? "vary-miss" : "uri-miss");
    }

    private Outcome give(FilterContext exchange, Asked asked, Stored stored, boolean fresh, int waits, String why) {
        if (!StoredAnswers.serve(exchange, asked, stored, fresh, why)) {
            return missing(exchange, asked, waits);
        }
        (fresh ? store.figures.hits : store.figures.stale).increment();
        return Outcome.ANSWERED;
    }

    private static Outcome nothing(FilterContext exchange) {
        CacheStatus.passed(exchange, "uri-miss", "only-if-cached");
        exchange.log().cache("miss");
        exchange.deny(NOT_STORED);
        return Outcome.ANSWERED;
    }

    /** One fetches, and the others wait for that one. */
    private Outcome fetch(FilterContext exchange, Asked asked, @Nullable Stored stored, int waits, String why) {
        if (rule.isOverridden(exchange.head())) {
            return pass(exchange, "bypass", "override");
        }
        if (exchange.head().method() == Method.HEAD) {
            return head(exchange, asked, stored, why);
        }
        boolean asksAbout = stored != null && stored.head().hasValidator();
        boolean waitable = !asked.control().noStore() && !store.isPassing(asked.flight());
        if (asked.ranged() && !asksAbout) {
            boolean fills = waitable
                    && waits == 0
                    && !asked.conditional()
                    && !asked.control().noCache();
            return fills ? fill(exchange, asked, why) : pass(exchange, why, "range");
        }
        Flight own = null;
        if (waitable) {
            own = store.flight(asked, exchange.head());
            // Nobody waits for what a client's own condition brings from a backend: it may be a 304.
            boolean feeds = !asked.conditional() || asksAbout || PeerFetch.isOfUse(store, asked);
            Flight other = feeds ? store.join(own) : store.flight(own.key());
            if (other != null && waits < MAX_WAITS && !asked.control().noCache()) {
                if (waits == 0) {
                    store.figures.coalesced.increment();
                }
                await(exchange, asked, other, waits + 1, why);
                return Outcome.WAIT;
            }
            own = other == null && feeds ? own : null;
        }
        Stored since = own == null ? null : since(exchange, asked);
        if (own != null && since != null) {
            store.land(own);
            return give(exchange, asked, since, true, waits, "");
        }
        return own != null
                        && PeerFetch.begin(
                                store, exchange, asked, own, stored, new Peers(exchange, asked, own, stored, why))
                ? Outcome.WAIT
                : forward(exchange, asked, own, stored, why);
    }

    /** What another loop has stored, and landed, between this one's look and its flight; null: nothing that would do. */
    private @Nullable Stored since(FilterContext exchange, Asked asked) {
        Stored stored = store.find(asked, exchange.head());
        boolean fresh = stored != null && Reuse.of(asked.control(), stored.at(System.nanoTime())) == Reuse.FRESH;
        return fresh ? stored : null;
    }

    /** From the backend. */
    private Outcome forward(
            FilterContext exchange, Asked asked, @Nullable Flight flight, @Nullable Stored stored, String why) {
        boolean asksAbout = stored != null && stored.head().hasValidator();
        Flight own = asked.conditional() && !asksAbout ? null : flight;
        if (flight != null && own == null) {
            store.land(flight);
        }
        store.figures.misses.increment();
        exchange.log().cache(stored == null ? "miss" : "stale-miss");
        new Fetch(store, asked, own, stored, why).begin(exchange);
        return Outcome.CONTINUE;
    }

    /** For a part, the whole is fetched beside, if that can be stored; with that on its way, the request waits like others. */
    private Outcome fill(FilterContext exchange, Asked asked, String why) {
        String key = store.flightKey(asked, exchange.head());
        Flight other = store.flight(key);
        if (other != null) {
            store.figures.coalesced.increment();
        } else {
            Beside.begin(store, exchange, asked, null, why);
            other = store.flight(key);
        }
        if (other == null) {
            return pass(exchange, why, "range");
        }
        await(exchange, asked, other, 1, why);
        return Outcome.WAIT;
    }

    /** HEAD is not answered by a whole answer that nobody wants, but says something about what is stored. */
    private Outcome head(FilterContext exchange, Asked asked, @Nullable Stored stored, String why) {
        if (stored == null) {
            return pass(exchange, why, "");
        }
        HeadFetch fetch = new HeadFetch(store, asked, stored, why);
        store.figures.misses.increment();
        exchange.log().cache("stale-miss");
        if (!exchange.response().watch(fetch)) {
            fetch.onOver();
        }
        fetch.prepare(exchange);
        return Outcome.CONTINUE;
    }

    /** How an exchange goes on after other nodes were asked. */
    private final class Peers implements PeerFetch.Then {
        private final FilterContext exchange;
        private final Asked asked;
        private final Flight flight;
        private final @Nullable Stored stored;
        private final String why;

        Peers(FilterContext exchange, Asked asked, Flight flight, @Nullable Stored stored, String why) {
            this.exchange = exchange;
            this.asked = asked;
            this.flight = flight;
            this.stored = stored;
            this.why = why;
        }

        @Override
        public void given(String word) {
            Arriving arriving = flight.arriving();
            if (arriving != null && !asked.needsAll() && arriving.fits(asked, exchange.head())) {
                StoredAnswers.fromPeer(exchange, arriving, why, word);
                exchange.resume(Outcome.ANSWERED);
            } else if (flight.isLanded()) {
                exchange.resume(decide(exchange, asked, 1, why));
            } else {
                flight.await(exchange, true, () -> goOn(exchange, asked, flight, 1, why));
            }
        }

        @Override
        public void fill(boolean forOthers) {
            Flight own = forOthers ? flight : null;
            if (own == null) {
                store.land(flight);
            }
            exchange.resume(forward(exchange, asked, own, stored, why));
        }
    }

    private void await(FilterContext exchange, Asked asked, Flight flight, int waits, String why) {
        flight.await(exchange, asked.needsAll(), () -> goOn(exchange, asked, flight, waits, why));
    }

    /** The answer comes, has come, or will not come; or nothing has happened for a moment. */
    private void goOn(FilterContext exchange, Asked asked, Flight flight, int waits, String why) {
        if (store.isUnderWay(flight, asked.needsAll())) {
            waitOn(exchange, asked, flight, waits, why);
            return;
        }
        Arriving arriving = store.begun(flight, asked.needsAll());
        if (arriving != null && arriving.fits(asked, exchange.head())) {
            store.figures.hits.increment();
            StoredAnswers.serve(exchange, arriving, why);
            exchange.resume(Outcome.ANSWERED);
        } else {
            // Who has waited for as long as a backend may take does not wait for others again.
            boolean patient = waited(exchange) < exchange.route().maxResponseNanos();
            exchange.resume(decide(exchange, asked, patient ? waits : MAX_WAITS, why));
        }
    }

    /** Who wants a part can have that from the backend, and waits for the whole only for a while. */
    private void waitOn(FilterContext exchange, Asked asked, Flight flight, int waits, String why) {
        if (asked.ranged() && waited(exchange) < MAX_FOR_A_PART) {
            exchange.resume(Outcome.WAIT);
            await(exchange, asked, flight, waits, why);
        } else {
            exchange.resume(decide(exchange, asked, Math.max(1, waits - 1), why)); // it does not count as another wait
        }
    }

    private long waited(FilterContext exchange) {
        return store.peering().clock().getAsLong() - exchange.nowNanos();
    }

    private Outcome pass(FilterContext exchange, String why, String detail) {
        store.figures.passed.increment();
        exchange.log().cache("bypass");
        CacheStatus.passed(exchange, why, detail);
        return Outcome.CONTINUE;
    }
}
