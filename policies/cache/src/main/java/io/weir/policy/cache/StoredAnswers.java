package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ServedAnswer;
import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.StoredHead.Line;
import io.weir.policy.cache.decide.Conditions;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.HttpDate;
import java.util.List;
import java.util.Set;

/** Serves a stored response in full, without a body, as a range or as a 304. */
final class StoredAnswers {
    /** RFC 9110 §15.4.5. */
    private static final Set<String> OF_A_304 = Set.of(
            "cache-control",
            "content-location",
            "date",
            "etag",
            "expires",
            "vary",
            "cdn-cache-control",
            "last-modified");

    private StoredAnswers() {}

    /** Adds the {@code Age} header and returns the remaining freshness. */
    static long age(FilterContext exchange, Stored stored) {
        long age = stored.age(System.nanoTime());
        exchange.response().addHeader("Age", Long.toString(age));
        return stored.lifetime() - age;
    }

    /**
     * Returns false if the entry was removed concurrently.
     *
     * @param why the forward reason of a coalesced request; empty if it did not wait
     */
    static boolean serve(FilterContext exchange, Asked asked, Stored stored, boolean fresh, String why) {
        if (!give(exchange, asked, stored)) {
            return false;
        }
        said(exchange, stored, why);
        exchange.log().cache(fresh ? "hit" : "stale");
        return true;
    }

    /** Returns false if the entry was removed concurrently, which cannot happen if the caller retains it. */
    static boolean give(FilterContext exchange, Asked asked, Stored stored) {
        if (!stored.body().retain()) {
            return false;
        }
        ServedAnswer answer = answer(exchange.head(), asked, stored);
        if (answer.body() == StoredBody.NONE) {
            stored.body().release(); // all other bodies are views that keep the reference
        }
        exchange.response().serve(answer);
        return true;
    }

    /** Serves a response that is still arriving. */
    static void serve(FilterContext exchange, Arriving arriving, String why) {
        said(exchange, arriving.entry(), why);
        exchange.log().cache("hit");
        exchange.response().serve(arriving.forClient());
    }

    private static void said(FilterContext exchange, Stored entry, String why) {
        long ttl = age(exchange, entry);
        if (why.isEmpty()) {
            CacheStatus.hit(exchange, ttl);
        } else {
            CacheStatus.collapsed(exchange, why, ttl);
        }
    }

    /** Serves a response that is arriving from a peer. */
    static void fromPeer(FilterContext exchange, Arriving arriving, String why, String word) {
        age(exchange, arriving.entry());
        CacheStatus.peer(exchange, why, arriving.entry().head().status(), word);
        exchange.log().cache("peer");
        exchange.response().serve(arriving.forClient());
    }

    private static ServedAnswer answer(RequestHead head, Asked asked, Stored stored) {
        StoredHead of = stored.head();
        if (asked.conditional() && of.status() == 200 && isUnchanged(head, of)) {
            return new ServedAnswer(notModified(of));
        }
        if (head.method() == Method.HEAD) {
            return new ServedAnswer(stored.headBytes());
        }
        if (asked.ranged() && of.status() == 200 && isSame(head, of)) {
            ServedAnswer parts = RangedAnswers.of(stored, Asked.text(head, Asked.RANGE));
            if (parts != null) {
                return parts;
            }
        }
        return new ServedAnswer(
                stored.headBytes(), stored.body(), 0, stored.body().length());
    }

    private static boolean isUnchanged(RequestHead head, StoredHead of) {
        // RFC 9110 §13.1.3: If-None-Match, even if empty, overrides the date.
        long since = Asked.has(head, Asked.IF_NONE_MATCH)
                ? HttpDate.NONE
                : Asked.date(head, Asked.IF_MODIFIED_SINCE, of.nowSeconds());
        return Conditions.isUnchanged(Asked.text(head, Asked.IF_NONE_MATCH), since, of.validators());
    }

    private static boolean isSame(RequestHead head, StoredHead of) {
        return Conditions.isSame(
                Asked.text(head, Asked.IF_RANGE), Asked.date(head, Asked.IF_RANGE, of.nowSeconds()), of.validators());
    }

    private static byte[] notModified(StoredHead of) {
        List<Line> lines = of.lines().stream()
                .filter(line -> OF_A_304.stream().anyMatch(line::is))
                .toList();
        return StoredHead.bytes(304, "Not Modified", lines);
    }
}
