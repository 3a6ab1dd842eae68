package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseObserver;
import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.CacheResponder.CacheStatus;
import io.weir.policy.cache.GrowingBody.BodyAccumulator;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.decide.CacheFreshness;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.policy.cache.decide.Storability;
import io.weir.policy.cache.decide.Storability.Verdict;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.MediaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An upstream fetch. Stores the response as it streams, or revalidates an entry (RFC 9111 §3, §4.3). */
final class UpstreamFetch implements ResponseObserver {
    private static final Set<String> STREAMS = Set.of("text/event-stream", "multipart/x-mixed-replace");

    private final CacheStore store;
    private final CacheRequest asked;
    private final @Nullable PendingFetch flight;
    private final @Nullable CachedResponse stale;
    private final String forwarded;
    private final long purged;
    private final long invalidations;
    private final long requestNanos = System.nanoTime();
    private final BodyAccumulator filling;
    private @Nullable StoredHead head;
    /** The backend's own head, if a policy has changed its status or its caching headers. */
    private @Nullable StoredHead unedited;

    private @Nullable FilterContext exchange;
    private boolean completed;
    private boolean missUncounted;
    private boolean counted = true;

    /**
     * @param flight for waiting requests; null if not coalesced
     * @param stale the entry to revalidate, or null; retained until the fetch ends
     * @param forwarded the {@code Cache-Status} forward reason (RFC 9211 §2.2)
     */
    UpstreamFetch(
            CacheStore store,
            CacheRequest asked,
            @Nullable PendingFetch flight,
            @Nullable CachedResponse stale,
            String forwarded) {
        this.store = store;
        this.asked = asked;
        this.flight = flight;
        this.stale = stale != null && stale.body().retain() ? stale : null;
        this.forwarded = forwarded;
        this.purged = store.lastPurge();
        this.invalidations = store.invalidations(asked.primary());
        this.filling = new BodyAccumulator(store);
    }

    /** The retained stale entry, or null. */
    @Nullable
    CachedResponse stale() {
        return stale;
    }

    /** With a stale entry this waits for the result, because a request that gets it after an error is no miss. */
    void countMiss() {
        if (stale == null) {
            store.stats.misses.increment();
        } else {
            missUncounted = true;
        }
    }

    /** For a refresh in the background, whose request has been counted as stale. */
    void countNothing() {
        counted = false;
    }

    /** Called just before the request is forwarded. */
    void begin(FilterContext request) {
        if (flight != null) {
            flight.fetching(request.route().maxResponseNanos());
        }
        if (!request.response().watch(this)) {
            onClose();
        }
        prepare(request);
    }

    /** Makes the request conditional on the stored entry (§4.3.1). */
    void prepare(FilterContext request) {
        CachedResponse known = stale;
        if (hasRange(request.head())) { // only whole responses are stored or revalidated
            request.request().removeClientHeader(CacheRequest.RANGE);
            request.request().removeClientHeader(CacheRequest.IF_RANGE);
        }
        if (known == null || !known.head().canBeRevalidated()) {
            return;
        }
        request.request().removeClientHeader(CacheRequest.IF_NONE_MATCH);
        request.request().removeClientHeader(CacheRequest.IF_MODIFIED_SINCE);
        request.request().addLines(conditions(known).getBytes(StandardCharsets.ISO_8859_1));
    }

    private static boolean hasRange(RequestHead head) {
        return head.indexOf(CacheRequest.RANGE, 0) >= 0 || head.indexOf(CacheRequest.IF_RANGE, 0) >= 0;
    }

    /** The conditional header lines; empty if the response cannot be revalidated. */
    static String conditions(@Nullable CachedResponse known) {
        if (known == null || !known.head().canBeRevalidated()) {
            return "";
        }
        String etag = known.head().etag();
        String changed = known.head().header("last-modified");
        return (etag.isEmpty() ? "" : "If-None-Match: " + etag + "\r\n")
                + (changed.isEmpty() ? "" : "If-Modified-Since: " + changed + "\r\n");
    }

    @Override
    public void onUntranslatedHead(ParsedResponse parsed) {
        unedited = StoredHead.of(parsed, store.clock.millis() / 1000);
    }

    private StoredHead read(ParsedResponse parsed) {
        StoredHead arrived = StoredHead.of(parsed, store.clock.millis() / 1000);
        if (unedited != null && unedited.isCachedLike(arrived)) {
            unedited = null;
        }
        return arrived;
    }

    @Override
    public boolean onHead(ParsedResponse parsed, FilterContext context) {
        StoredHead arrived = read(parsed);
        CachedResponse known = stale;
        if (known != null && arrived.status() == 304 && known.head().canBeRevalidated()) {
            onNotModified(known, arrived, context);
            return true;
        }
        markFailed(arrived.status(), arrived.status());
        if (CacheReuse.isFailure(arrived.status()) && servesStale(arrived.status(), context)) {
            return true;
        }
        Verdict verdict = verdict(arrived, context);
        if (verdict == Verdict.STORE && !filling.begin(length(arrived))) {
            verdict = Verdict.TOO_LARGE;
        }
        boolean stores = verdict == Verdict.STORE;
        if (stores) {
            CacheStatus.stored(context, forwarded, arrived.status());
            head = arrived;
            exchange = context;
            open(arrived, context);
        } else {
            CacheStatus.forwarded(context, forwarded, arrived.status(), verdict.word());
            onUncacheable(known, arrived.status(), verdict);
        }
        return false;
    }

    /** Streams the response to waiters if memory is reserved for all of it. */
    private void open(StoredHead arrived, FilterContext context) {
        PendingFetch own = flight;
        long length = length(arrived);
        if (own != null) {
            own.fetching(context.route().maxResponseNanos()); // for waiters that need the complete body
        }
        if (own != null && length >= 0) {
            store.recordVary(asked, arrived.vary(), own, context.head());
            CachedResponse begun = entry(arrived, length, StoredBody.NONE, arrived.header("age"));
            own.open(ArrivingResponse.of(store, asked, context.head(), begun, filling.growing()));
        }
    }

    /** A 304 to the client's own condition, a server error or an error such as 429 does not invalidate the entry. */
    private void onUncacheable(@Nullable CachedResponse known, int status, Verdict verdict) {
        boolean telling = known == null ? status < 500 && status != 304 : Storability.supersedes(status);
        if (known != null && telling) {
            store.drop(known); // superseded by the new response
        }
        if (verdict != Verdict.REQUEST_NO_STORE && telling) {
            store.pass(asked.coalescingKey());
        }
        complete();
    }

    private static long length(StoredHead arrived) {
        String text = arrived.header("content-length");
        return text.isEmpty() ? -1 : Long.parseLong(text);
    }

    private Verdict verdict(StoredHead arrived, FilterContext context) {
        // It may never end, so other requests must not wait for it.
        if (length(arrived) < 0 && STREAMS.contains(MediaType.essence(arrived.header("content-type")))) {
            return Verdict.STREAM;
        }
        // RFC 9111 §3.5 also accepts must-revalidate, but applications put that on personal responses.
        if (asked.authorized()
                && arrived.control().mustRevalidate()
                && !arrived.control().isPublic()
                && arrived.control().sMaxAge() < 0
                && !store.rule().byConsumer()
                && context.tokenForBackend() != null) {
            return Verdict.AUTHORIZATION;
        }
        Verdict verdict = Storability.of(asked.control(), facts(arrived), store.lifetime(arrived));
        StoredHead own = unedited;
        return verdict == Verdict.STORE && own != null
                ? Storability.ofEdited(facts(own), store.lifetime(own), arrived.control())
                : verdict;
    }

    private Storability.Response facts(StoredHead of) {
        return new Storability.Response(
                of.status(),
                of.control(),
                of.expires(),
                asked.authorized(),
                asked.isPersonal(of),
                of.setsCookie(),
                store.rule().isBeyondKey(of.vary()),
                of.canBeRevalidated());
    }

    /** Handles a 304. Freshens the entry unless the 304 identifies another representation (§4.3.4). */
    private void onNotModified(CachedResponse known, StoredHead confirmation, FilterContext context) {
        boolean other = !known.head().isConfirmedBy(confirmation);
        CachedResponse given = other ? known : renew(known, confirmation, context);
        if (other) {
            store.drop(known);
        }
        if (counted) {
            store.stats.revalidated.increment();
        }
        long ttl = CacheResponder.age(context, given);
        CacheStatus.revalidated(context, forwarded, ttl, other ? "other-answer" : "");
        context.log().cache("revalidated");
        CacheResponder.send(context, asked, given.withPersonalHeadersOf(confirmation));
        complete();
    }

    /** Updates the entry with the new headers (§3.2). */
    CachedResponse renew(CachedResponse known, StoredHead news, FilterContext context) {
        StoredHead merged = known.head().merged(news);
        CachedResponse renewed = entry(merged, known.body().length(), known.body(), news.header("age"));
        boolean fit = verdict(merged, context) == Verdict.STORE && isInTime();
        if (!fit || !store.put(asked, context.head(), renewed)) {
            store.drop(known);
        }
        return renewed;
    }

    private boolean isInTime() {
        PendingFetch own = flight;
        return own == null ? store.invalidations(asked.primary()) == invalidations : !own.isOutdated();
    }

    private CachedResponse entry(StoredHead of, long length, StoredBody body, String ageField) {
        long seconds = (System.nanoTime() - requestNanos) / 1_000_000_000L;
        long now = store.clock.millis() / 1000; // the body may have taken a while
        long age = CacheFreshness.initialAge(
                CacheFreshness.ageValue(ageField), of.times().date(), now - seconds, now);
        PurgeTarget place = new PurgeTarget(asked.authority(), asked.target(), of.tags());
        StoredHead kept = of.kept(length);
        return new CachedResponse(asked.route(), place, kept, body, store.lifetime(of), age, System.nanoTime(), purged);
    }

    @Override
    public boolean onProblem(int status, FilterContext context) {
        markFailed(status, 0);
        return servesStale(0, context);
    }

    /** @param backendStatus 0 if there was no response */
    private void markFailed(int status, int backendStatus) {
        if (flight != null && CacheReuse.isFailure(status)) {
            flight.fail(backendStatus);
        }
    }

    /** Serves a stale response instead of an error (RFC 5861 §4). */
    boolean servesStale(int status, FilterContext context) {
        CachedResponse known = stale;
        if (known == null || !CacheResponder.serveOnError(store, context, asked, known, forwarded, status)) {
            return false;
        }
        missUncounted = false;
        complete();
        return true;
    }

    @Override
    public void onData(byte[] data) {
        if (!filling.add(data)) {
            store.pass(asked.coalescingKey());
            complete();
        }
    }

    @Override
    public void onEnd() {
        StoredHead arrived = head;
        FilterContext context = exchange;
        if (arrived != null && context != null && filling.isActive() && isInTime()) {
            ByteBuffer body = filling.body();
            if (body.remaining() == length(arrived) || length(arrived) < 0) {
                store.put(
                        asked,
                        context.head(),
                        entry(arrived, body.remaining(), StoredBody.of(body), arrived.header("age")));
            }
        }
        complete();
    }

    @Override
    public void onClose() {
        complete();
        CachedResponse known = stale;
        if (known != null) {
            known.body().release();
        }
    }

    /** Releases all waiters. */
    private void complete() {
        if (missUncounted) {
            missUncounted = false;
            store.stats.misses.increment();
        }
        PendingFetch own = flight;
        if (own == null || completed) {
            filling.end();
            return;
        }
        completed = true;
        store.retire(own); // first, so that interrupted readers do not rejoin it
        filling.end();
        store.complete(own);
    }

    @Override
    public boolean needsRest() {
        return filling.isActive();
    }

    /** Uses a HEAD response to freshen the stored entry, or to drop it if it has changed (RFC 9111 §4.3.5). */
    static final class HeadFetch implements ResponseObserver {
        private final CacheStore store;
        private final @Nullable CachedResponse known;
        private final String forwarded;
        private final UpstreamFetch fetch;

        /** @param known the entry that could not satisfy the request, or null */
        HeadFetch(CacheStore store, CacheRequest asked, @Nullable CachedResponse known, String forwarded) {
            this.store = store;
            this.forwarded = forwarded;
            this.fetch = new UpstreamFetch(store, asked, null, known, forwarded);
            this.known = fetch.stale();
        }

        void countMiss() {
            fetch.countMiss();
        }

        void prepare(FilterContext request) {
            fetch.prepare(request);
        }

        @Override
        public void onUntranslatedHead(ParsedResponse parsed) {
            fetch.onUntranslatedHead(parsed);
        }

        @Override
        public boolean onHead(ParsedResponse parsed, FilterContext context) {
            StoredHead arrived = fetch.read(parsed);
            CachedResponse stale = known;
            boolean confirms =
                    arrived.status() == 304 && stale != null && stale.head().canBeRevalidated();
            if (confirms) {
                return fetch.onHead(parsed, context);
            }
            if (CacheReuse.isFailure(arrived.status()) && fetch.servesStale(arrived.status(), context)) {
                return true;
            }
            int status = arrived.status();
            if (stale != null && (status == 404 || status == 410 || status == 200 && !isSame(stale, arrived))) {
                store.drop(stale);
            } else if (stale != null && status == 200 && arrived.canBeRevalidated()) {
                // Without a validator the body may have changed, and a monitor that sends HEAD would keep it for ever.
                fetch.renew(stale, arrived, context);
            }
            CacheStatus.forwarded(context, forwarded, arrived.status(), "");
            return false;
        }

        /** Whether the validators and length match the stored entry. */
        private static boolean isSame(CachedResponse stale, StoredHead arrived) {
            StoredHead head = stale.head();
            String changed = arrived.header("last-modified");
            String length = arrived.header("content-length");
            return (arrived.etag().isEmpty() || arrived.etag().equals(head.etag()))
                    && (changed.isEmpty() || changed.equals(head.header("last-modified")))
                    && (length.isEmpty() || length.equals(head.header("content-length")));
        }

        @Override
        public void onData(byte[] data) {}

        @Override
        public void onEnd() {}

        @Override
        public boolean onProblem(int status, FilterContext context) {
            return fetch.onProblem(status, context);
        }

        @Override
        public void onClose() {
            fetch.onClose();
        }

        @Override
        public boolean needsRest() {
            return false;
        }
    }
}
