package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.cache.CacheResponder.CacheStatus;
import io.weir.policy.cache.InvalidationFilter.Invalidation;
import io.weir.policy.cache.UpstreamFetch.HeadFetch;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves responses from this node's cache and stores backend responses (RFC 9111). Concurrent requests for the same
 * resource are coalesced. Thread-safe; lookups take no lock.
 */
public final class CacheFilter implements Filter {

    private static final Problem NOT_STORED = Problem.of(504, "not-cached", "No cached response");

    /** After this many fruitless waits, a request is forwarded on its own. */
    private static final int MAX_WAITS = 5;

    private static final long MAX_RANGE_WAIT_NANOS = 3_000_000_000L;

    /** One for the Vary index and one for the response. */
    static final int MAX_LOADS = 2;

    private final CacheStore store;
    private final CacheStores stores;
    private final CacheKeyRule rule;
    private final RouteKey route;
    private final ResourceAliases same;
    private final @Nullable BypassRule bypass;
    private final @Nullable String statusHeader;

    /** @param identity the identity headers sent to backends */
    public CacheFilter(
            CachePolicy policy, CacheStores stores, RouteKey route, ResourceAliases same, HeaderName... identity) {
        this.same = same;
        this.bypass = policy.bypass().equals(CachePolicy.Bypass.NONE) ? null : new BypassRule(policy.bypass());
        this.statusHeader = policy.statusHeader().orElse(null);
        this.route = route;
        this.stores = stores;
        this.store = stores.of(policy);
        this.rule = store.rule();
        rule.own().add(identity);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (statusHeader != null) {
            exchange.response().addCacheOutcome(statusHeader);
        }
        RequestHead head = exchange.head();
        Method method = head.method();
        if (method != Method.GET && method != Method.HEAD) {
            Invalidation.watch(stores, same, exchange);
            return pass(exchange, "method", "");
        }
        if (exchange.isUpgrade() || exchange.body().length() != 0) {
            return Outcome.CONTINUE;
        }
        if (bypass != null && bypass.applies(exchange.current())) {
            return pass(exchange, "bypass", "rule");
        }
        String obstacle = obstacle(exchange, head);
        if (!obstacle.isEmpty()) {
            return pass(exchange, "bypass", obstacle);
        }
        CacheRequest asked = withoutUnkeyed(exchange);
        if (asked.preconditions() || !store.isCurrent()) {
            return asked.control().onlyIfCached() ? nothing(exchange) : pass(exchange, "bypass", "");
        }
        return lookup(exchange, asked, 0);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        Method method = exchange.head().method();
        if (method != Method.GET && method != Method.HEAD
                || exchange.isUpgrade()
                || exchange.body().length() != 0) {
            note.accept("bypass: only GET and HEAD without a body are cached");
            return Outcome.CONTINUE;
        }
        if (bypass != null && bypass.applies(exchange.current())) {
            note.accept("bypass: the request has a cookie, header or parameter of bypass");
            return Outcome.CONTINUE;
        }
        String obstacle = obstacle(exchange, exchange.head());
        if (!obstacle.isEmpty()) {
            note.accept("bypass: the response depends on the request's " + obstacle);
            return Outcome.CONTINUE;
        }
        CacheRequest asked = withoutUnkeyed(exchange);
        CachedResponse stored = store.find(asked, exchange.head());
        if (asked.preconditions() || !store.isCurrent()) {
            note.accept(
                    asked.preconditions()
                            ? "bypass: the request has preconditions"
                            : "bypass: this node may have missed purges");
        } else if (stored == null) {
            note.accept(
                    store.onDisk(asked, exchange.head()) == null
                            ? "miss on this node"
                            : "not in memory, but may be on this node's disk");
        } else if (CacheResponder.lacksRange(exchange.head(), asked, stored)) {
            note.accept("stored compressed, but the range is of the uncompressed body");
        } else {
            CacheReuse reuse = CacheReuse.of(asked.control(), stored.at(System.nanoTime()));
            if (reuse != CacheReuse.ASK && reuse != CacheReuse.NOTHING) {
                note.accept(reuse == CacheReuse.FRESH ? "hit" : "hit, stale");
                exchange.log().cache("hit");
                exchange.response().send(204, "", new byte[0]);
                return Outcome.RESPONDED;
            }
            note.accept("stored, but must be revalidated");
        }
        return asked.control().onlyIfCached() ? exchange.deny(NOT_STORED) : Outcome.CONTINUE;
    }

    /** What the response depends on although no key can have it; empty if there is nothing. */
    private String obstacle(FilterContext exchange, RequestHead head) {
        if (CacheRequest.hasForeignRange(head)) {
            return "range";
        }
        return route.split() && exchange.request().chooseUpstream().isEmpty() ? "session" : "";
    }

    /** Removes the parameters and cookies that the policy leaves out of the key. */
    private CacheRequest withoutUnkeyed(FilterContext exchange) {
        rule.unkeyedParameters(exchange, route).forEach(exchange.request()::removeQueryParameter);
        rule.credentials().removeIgnored(exchange);
        return CacheRequest.of(exchange, rule, route);
    }

    /** Loads the Vary index and then the response from disk, if they may be there. */
    private Outcome lookup(FilterContext exchange, CacheRequest asked, int loads) {
        String key = loads == MAX_LOADS ? null : store.onDisk(asked, exchange.head());
        if (key == null) {
            return decide(exchange, asked, 0, "");
        }
        store.load(key, exchange.loop(), found -> exchange.resume(loaded(exchange, asked, key, loads + 1, found)));
        return Outcome.WAIT;
    }

    /** Serves the response even if it does not fit in memory. */
    private Outcome loaded(
            FilterContext exchange, CacheRequest asked, String key, int loads, Optional<CacheValue> found) {
        boolean keyIsFinal = !asked.isDiscriminated() || !key.equals(asked.primary());
        return found.isPresent()
                        && found.get() instanceof CachedResponse stored
                        && keyIsFinal
                        && asked.accepts(stored)
                        && !store.isPurged(stored)
                ? decide(exchange, asked, stored, 0, "")
                : lookup(exchange, asked, loads);
    }

    /** @param why the {@code Cache-Status} reason it waited for; empty if it has not waited */
    private Outcome decide(FilterContext exchange, CacheRequest asked, int waits, String why) {
        CachedResponse stored = store.find(asked, exchange.head());
        return stored == null ? missing(exchange, asked, waits) : decide(exchange, asked, stored, waits, why);
    }

    private Outcome decide(FilterContext exchange, CacheRequest asked, CachedResponse stored, int waits, String why) {
        if (CacheResponder.lacksRange(exchange.head(), asked, stored)) {
            return asked.control().onlyIfCached() ? nothing(exchange) : pass(exchange, "miss", "range");
        }
        CacheReuse.Stored known = stored.at(System.nanoTime());
        return switch (CacheReuse.of(asked.control(), known)) {
            case FRESH -> serve(exchange, asked, stored, true, waits, why);
            case STALE -> serve(exchange, asked, stored, false, waits, why);
            case STALE_REFRESH -> {
                if (!rule.isOverridden(exchange.head())) {
                    BackgroundFetch.begin(store, exchange, asked, stored, "stale");
                }
                yield serve(exchange, asked, stored, false, waits, why);
            }
            case ASK -> fetch(exchange, asked, stored, waits, known.isGood() ? "request" : "stale");
            case NOTHING -> nothing(exchange);
        };
    }

    private Outcome missing(FilterContext exchange, CacheRequest asked, int waits) {
        return asked.control().onlyIfCached()
                ? nothing(exchange)
                : fetch(exchange, asked, null, waits, store.isVaried(asked) ? "vary-miss" : "uri-miss");
    }

    private Outcome serve(
            FilterContext exchange, CacheRequest asked, CachedResponse stored, boolean fresh, int waits, String why) {
        if (!CacheResponder.serve(exchange, asked, stored, fresh, why)) {
            return missing(exchange, asked, waits);
        }
        (fresh ? store.stats.hits : store.stats.stale).increment();
        return Outcome.RESPONDED;
    }

    private static Outcome nothing(FilterContext exchange) {
        CacheStatus.passed(exchange, "uri-miss", "only-if-cached");
        exchange.log().cache("miss");
        return exchange.deny(NOT_STORED);
    }

    /** Starts a fetch or joins a pending one. */
    private Outcome fetch(
            FilterContext exchange, CacheRequest asked, @Nullable CachedResponse stored, int waits, String why) {
        if (rule.isOverridden(exchange.head())) {
            return pass(exchange, "bypass", "override");
        }
        if (exchange.head().method() == Method.HEAD) {
            return head(exchange, asked, stored, why);
        }
        boolean asksAbout = stored != null && stored.head().canBeRevalidated();
        boolean waitable = !asked.control().noStore()
                && !store.isPassing(asked.coalescingKey())
                && (stored == null || !stored.isAlwaysRevalidated());
        if (asked.ranged() && !asksAbout) {
            boolean fills = waitable
                    && waits == 0
                    && !asked.conditional()
                    && !asked.control().noCache();
            return fills ? fill(exchange, asked, why) : pass(exchange, why, "range");
        }
        PendingFetch own = null;
        if (waitable) {
            own = store.flight(asked, exchange.head());
            // Other requests do not wait for a client's conditional request, which may yield a 304.
            boolean feeds = !asked.conditional() || asksAbout || PeerFetch.shouldQueryPeer(store, asked);
            PendingFetch other = feeds ? store.join(own) : store.flight(own.key());
            if (other != null && waits < MAX_WAITS && !asked.control().noCache()) {
                if (waits == 0) {
                    store.stats.coalesced.increment();
                }
                await(exchange, asked, other, waits + 1, why);
                return Outcome.WAIT;
            }
            own = other == null && feeds ? own : null;
        }
        CachedResponse since = own == null ? null : store.findFresh(asked, exchange.head());
        if (own != null && since != null) {
            store.complete(own);
            return serve(exchange, asked, since, true, waits, "");
        }
        return own != null
                        && PeerFetch.begin(
                                store, exchange, asked, own, stored, new Peers(exchange, asked, own, stored, why))
                ? Outcome.WAIT
                : forward(exchange, asked, own, stored, why);
    }

    /** Forwards to the backend. */
    private Outcome forward(
            FilterContext exchange,
            CacheRequest asked,
            @Nullable PendingFetch flight,
            @Nullable CachedResponse stored,
            String why) {
        boolean asksAbout = stored != null && stored.head().canBeRevalidated();
        PendingFetch own = asked.conditional() && !asksAbout ? null : flight;
        if (flight != null && own == null) {
            store.complete(flight);
        }
        UpstreamFetch fetch = new UpstreamFetch(store, asked, own, stored, why);
        fetch.countMiss();
        exchange.log().cache(stored == null ? "miss" : "stale-miss");
        fetch.begin(exchange);
        return Outcome.CONTINUE;
    }

    /** For a range request, fetches the whole response in the background if it is cacheable, and waits for it. */
    private Outcome fill(FilterContext exchange, CacheRequest asked, String why) {
        String key = store.flightKey(asked, exchange.head());
        PendingFetch other = store.flight(key);
        if (other != null) {
            store.stats.coalesced.increment();
            await(exchange, asked, other, 1, why);
            return Outcome.WAIT;
        }
        BackgroundFetch.begin(store, exchange, asked, null, why);
        PendingFetch own = store.flight(key);
        if (own == null) {
            return pass(exchange, why, "range");
        }
        awaitFill(exchange, asked, own, why);
        return Outcome.WAIT;
    }

    /** The request that began the fetch is a miss, although the cache serves it. */
    private void awaitFill(FilterContext exchange, CacheRequest asked, PendingFetch own, String why) {
        own.await(exchange, true, () -> {
            if (store.isPending(own, true) && waited(exchange) < MAX_RANGE_WAIT_NANOS) {
                exchange.resume(Outcome.WAIT);
                awaitFill(exchange, asked, own, why);
                return;
            }
            CachedResponse stored = store.find(asked, exchange.head());
            if (stored != null
                    && CacheReuse.of(asked.control(), stored.at(System.nanoTime())) == CacheReuse.FRESH
                    && !CacheResponder.lacksRange(exchange.head(), asked, stored)
                    && CacheResponder.send(exchange, asked, stored)) {
                CacheStatus.stored(exchange, why, stored.head().status());
                exchange.log().cache("miss");
                exchange.resume(Outcome.RESPONDED);
            } else {
                resume(exchange, asked, own, 1, why);
            }
        });
    }

    /** A HEAD does not trigger a full fetch, but its response updates the stored entry. */
    private Outcome head(FilterContext exchange, CacheRequest asked, @Nullable CachedResponse stored, String why) {
        if (stored == null) {
            return pass(exchange, why, "");
        }
        HeadFetch fetch = new HeadFetch(store, asked, stored, why);
        fetch.countMiss();
        exchange.log().cache("stale-miss");
        if (!exchange.response().watch(fetch)) {
            fetch.onClose();
        }
        fetch.prepare(exchange);
        return Outcome.CONTINUE;
    }

    /** Continues an exchange after the peer lookup. */
    private final class Peers implements PeerFetch.PeerFetchCallback {
        private final FilterContext exchange;
        private final CacheRequest asked;
        private final PendingFetch flight;
        private final @Nullable CachedResponse stored;
        private final String why;

        Peers(
                FilterContext exchange,
                CacheRequest asked,
                PendingFetch flight,
                @Nullable CachedResponse stored,
                String why) {
            this.exchange = exchange;
            this.asked = asked;
            this.flight = flight;
            this.stored = stored;
            this.why = why;
        }

        @Override
        public void onServed(String word) {
            ArrivingResponse arriving = flight.arriving();
            if (arriving != null && !asked.needsCompleteBody() && arriving.fits(asked, exchange.head())) {
                CacheResponder.fromPeer(exchange, arriving, why, word);
                exchange.resume(Outcome.RESPONDED);
            } else if (flight.isComplete()) {
                exchange.resume(decide(exchange, asked, 1, why));
            } else {
                flight.await(exchange, true, () -> resume(exchange, asked, flight, 1, why));
            }
        }

        @Override
        public void fill(boolean forOthers) {
            PendingFetch own = forOthers ? flight : null;
            if (own == null) {
                store.complete(flight);
            }
            exchange.resume(forward(exchange, asked, own, stored, why));
        }
    }

    private void await(FilterContext exchange, CacheRequest asked, PendingFetch flight, int waits, String why) {
        flight.await(exchange, asked.needsCompleteBody(), () -> resume(exchange, asked, flight, waits, why));
    }

    /** Called when the fetch starts streaming, completes or fails, or after a short timeout. */
    private void resume(FilterContext exchange, CacheRequest asked, PendingFetch flight, int waits, String why) {
        if (store.isPending(flight, asked.needsCompleteBody())) {
            waitOn(exchange, asked, flight, waits, why);
            return;
        }
        ArrivingResponse arriving = store.begun(flight, asked.needsCompleteBody());
        if (arriving != null && arriving.fits(asked, exchange.head())) {
            store.stats.hits.increment();
            CacheResponder.serve(exchange, arriving, why);
            exchange.resume(Outcome.RESPONDED);
        } else if (servesStaleAfter(flight, exchange, asked, why)) {
            exchange.resume(Outcome.RESPONDED);
        } else {
            // A request that has waited for a full upstream timeout does not wait again.
            boolean patient = waited(exchange) < exchange.route().maxResponseNanos();
            exchange.resume(decide(exchange, asked, patient ? waits : MAX_WAITS, why));
        }
    }

    /** The failure counts for the waiters too. Otherwise they would try the backend one after another. */
    private boolean servesStaleAfter(PendingFetch flight, FilterContext exchange, CacheRequest asked, String why) {
        CachedResponse stored = flight.failure() < 0 ? null : store.find(asked, exchange.head());
        return stored != null && CacheResponder.serveOnError(store, exchange, asked, stored, why, flight.failure());
    }

    /** A range request waits only briefly, since the backend can serve the range directly. */
    private void waitOn(FilterContext exchange, CacheRequest asked, PendingFetch flight, int waits, String why) {
        if (asked.ranged() && waited(exchange) < MAX_RANGE_WAIT_NANOS) {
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
        store.stats.passed.increment();
        exchange.log().cache("bypass");
        CacheStatus.passed(exchange, why, detail);
        return Outcome.CONTINUE;
    }
}
